//! Address errors.

/// An error parsing an address. User info and queries appear as `REDACTED`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AddressError {
    /// The address is an empty string.
    Empty,
    /// The address is neither a valid URL nor an unambiguous path.
    Malformed {
        /// The redacted address.
        address: String,
        /// The reason.
        why: &'static str,
    },
    /// The scheme is not supported.
    Scheme {
        /// The redacted address.
        address: String,
    },
    /// `http:` without a host.
    NoHost {
        /// The redacted address.
        address: String,
    },
    /// `kv:` without a bucket.
    NoBucket {
        /// The redacted address.
        address: String,
    },
    /// `kv:` without a key.
    NoKey {
        /// The redacted address.
        address: String,
    },
}

impl AddressError {
    fn describe(&self) -> (String, String) {
        let (message, help): (String, &str) = match self {
            Self::Empty => (
                "the document address is empty".to_owned(),
                "specify a file, `http(s)://…` or `kv://BUCKET/KEY`",
            ),
            Self::Malformed { address, why } => (
                format!("`{address}` is not a valid address: {why}"),
                "escape `%` as `%25` in a URL, or rename the file",
            ),
            Self::Scheme { address } => (
                format!("unsupported scheme in `{address}`"),
                "use `http(s)://…` or `kv://BUCKET/KEY`, or put `./` before a file name",
            ),
            Self::NoHost { address } => {
                (format!("`{address}` has no host"), "use `http://HOST/PATH`")
            }
            Self::NoBucket { address } => {
                (format!("`{address}` has no bucket"), "use `kv://BUCKET/KEY`")
            }
            Self::NoKey { address } => (format!("`{address}` has no key"), "use `kv://BUCKET/KEY`"),
        };
        (message, help.to_owned())
    }
}

message_and_help!(AddressError);

impl std::error::Error for AddressError {}
