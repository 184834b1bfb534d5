//! NATS errors.

use std::io;
use std::path::PathBuf;
use std::time::Duration;

use crate::limits::MAX_SUBJECTS;
use crate::tls;

/// The reason why a NATS request failed. Never contains credentials.
#[derive(Debug)]
pub enum NatsFailure {
    /// No option, environment variable or context specifies a server.
    NoServer,
    /// The cluster has no leader for the request at present.
    Unavailable,
    /// The server URL is invalid.
    BadServer {
        /// The server without credentials.
        server: String,
    },
    /// The context does not exist.
    NoContext {
        /// The context's name.
        name: String,
    },
    /// The context file is malformed.
    BadContext {
        /// The file.
        path: PathBuf,
        /// The 1-based line, or 0 if unknown.
        line: usize,
        /// The 1-based column, or 0 if unknown.
        column: usize,
    },
    /// The context uses an unsupported setting.
    UnsupportedContext {
        /// The context's name.
        name: String,
        /// The unsupported setting.
        field: &'static str,
    },
    /// A setting refers to a secret with an unsupported scheme.
    UnsupportedReference {
        /// The setting's name in a context file.
        setting: &'static str,
        /// The scheme of the reference.
        scheme: &'static str,
    },
    /// A setting refers to an unset or empty environment variable.
    NoVariable {
        /// The setting's name in a context file.
        setting: &'static str,
        /// The variable.
        variable: String,
    },
    /// A setting contains a malformed `data:` reference.
    BadData {
        /// The setting's name in a context file.
        setting: &'static str,
    },
    /// A setting contains the secret itself instead of a path.
    NoFile {
        /// The setting's name in a context file.
        setting: &'static str,
    },
    /// A SOCKS proxy is configured, which is not supported.
    SocksProxy,
    /// The timeout is not a positive duration.
    BadTimeout,
    /// A context, credentials or certificate file is unreadable or invalid.
    File {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The host name does not resolve.
    Dns,
    /// Nothing is listening on the port.
    Refused,
    /// The server is unreachable, or the connection broke.
    Connection(String),
    /// TLS is misconfigured, or the handshake failed.
    Tls(String),
    /// Connecting timed out.
    ConnectTimedOut(Duration),
    /// The request timed out.
    TimedOut(Duration),
    /// The server dropped the request because the user lacks permission.
    NoAnswer,
    /// The credentials are wrong or missing.
    CredentialsRefused,
    /// The nkey seed or the credentials file is malformed.
    BadCredentials,
    /// `JetStream` is disabled for the server or the account.
    NoJetStream,
    /// The bucket does not exist.
    NoBucket {
        /// The bucket.
        bucket: String,
    },
    /// The bucket name is invalid.
    BadBucket {
        /// The bucket.
        bucket: String,
    },
    /// The key is invalid.
    BadKey {
        /// The key.
        key: String,
    },
    /// The key does not exist.
    NoKey,
    /// The object store does not exist.
    NoObjectBucket {
        /// The bucket.
        bucket: String,
    },
    /// The object does not exist.
    NoObject,
    /// The key was deleted.
    Deleted,
    /// The stream does not exist, or its name is invalid.
    NoStream {
        /// The stream.
        stream: String,
    },
    /// The filter matches more than [`MAX_SUBJECTS`] subjects.
    TooManySubjects,
    /// Any other server error.
    Server(String),
    /// A subject contains a space or a control character.
    BadSubject {
        /// The full subject.
        subject: String,
    },
    /// A message is larger than the server, the bucket or the stream allows.
    TooLarge,
    /// The bucket has reached its limit of bytes or values.
    BucketFull {
        /// The bucket.
        bucket: String,
    },
    /// The account or the server has reached its limit of storage.
    StorageFull,
    /// The account requires a size for a new bucket, and the user may not ask how much is free.
    SizeRequired {
        /// The bucket.
        bucket: String,
    },
}

impl NatsFailure {
    #[expect(clippy::too_many_lines, reason = "one arm per variant")]
    fn describe(&self) -> (String, String) {
        let (message, help): (String, &str) = match self {
            Self::NoServer => (
                "no NATS server is configured".to_owned(),
                "set `NATS_URL`, or run `nats context select`",
            ),
            Self::BadServer { server } => (
                format!("`{server}` is not a valid NATS server address"),
                "use `nats://HOST:4222`, and percent-encode special characters in a password",
            ),
            Self::NoContext { name } => {
                (format!("NATS context `{name}` not found"), "list contexts with `nats context ls`")
            }
            Self::BadContext { path, line, column } => (
                format!("invalid NATS context `{}` (line {line}, column {column})", path.display()),
                "fix it with `nats context edit`",
            ),
            Self::UnsupportedContext { name, field } => (
                format!("NATS context `{name}` uses `{field}`, which is not supported"),
                "use `creds`, `nkey`, `user` or `token`",
            ),
            Self::UnsupportedReference { setting, scheme } => (
                format!("NATS setting `{setting}` refers to `{scheme}:…`, which is not supported"),
                "use `file://PATH`",
            ),
            Self::NoVariable { setting, variable } => (
                format!("NATS setting `{setting}` needs the variable `{variable}`"),
                "set it to a non-empty value",
            ),
            Self::BadData { setting } => (
                format!("NATS setting `{setting}` is not `data:;base64,…` with valid Base64"),
                "save the context again with `nats context save`",
            ),
            Self::NoFile { setting } => (
                format!("NATS setting `{setting}` contains credentials instead of a path"),
                "save them to a file and specify its path",
            ),
            Self::SocksProxy => (
                "`NATS_SOCKS_PROXY` is set, but proxies are not supported for NATS".to_owned(),
                "set it to `none` to connect directly",
            ),
            Self::BadTimeout => {
                ("`NATS_TIMEOUT` is not a duration".to_owned(), "use a value such as `5s`")
            }
            Self::File { path, source } => (
                format!("cannot use `{}`: {source}", path.display()),
                "check the file and its permissions",
            ),
            Self::Dns => (
                "cannot resolve the NATS server's host name".to_owned(),
                "check the name and your DNS settings",
            ),
            Self::Refused => (
                "the NATS server refused the connection".to_owned(),
                "check the port and that the server is running",
            ),
            Self::Connection(reason) => (
                format!("connection to the NATS server failed: {reason}"),
                "check the address and the network, and whether the server needs `tls_first`",
            ),
            Self::Tls(reason) => {
                (format!("TLS connection to the NATS server failed: {reason}"), tls::help(reason))
            }
            Self::ConnectTimedOut(limit) => (
                format!("connection to the NATS server timed out after {limit:?}"),
                "check the address and any firewalls, or increase the timeout",
            ),
            Self::TimedOut(limit) => (
                format!("NATS request timed out after {limit:?}"),
                "try again, or increase the timeout",
            ),
            Self::NoAnswer => (
                "the NATS server denied the request".to_owned(),
                "check this user's permissions (the server's log names the subject)",
            ),
            Self::CredentialsRefused => (
                "the NATS server did not accept the credentials, or none were given".to_owned(),
                "check `user`, `creds`, `nkey` or `token`",
            ),
            Self::BadCredentials => {
                ("invalid NATS credentials".to_owned(), "check the nkey or creds file")
            }
            Self::Unavailable => (
                "JetStream is temporarily unavailable".to_owned(),
                "check that more than half of the cluster's servers run",
            ),
            Self::NoJetStream => (
                "JetStream is not available for this NATS account".to_owned(),
                "enable it, or set the JetStream domain",
            ),
            Self::NoBucket { bucket } => {
                (format!("bucket `{bucket}` not found"), "list buckets with `nats kv ls`")
            }
            Self::BadBucket { bucket } => (
                format!("`{bucket}` is not a valid bucket name"),
                "use only letters, digits, `-` and `_`",
            ),
            Self::BadKey { key } => (
                format!("`{key}` is not a valid key"),
                "use only letters, digits and `-/_=.`, with no leading or trailing dot",
            ),
            Self::NoKey => ("key not found".to_owned(), "list keys with `nats kv ls BUCKET`"),
            Self::NoObjectBucket { bucket } => {
                (format!("object store `{bucket}` not found"), "list stores with `nats object ls`")
            }
            Self::NoObject => {
                ("object not found".to_owned(), "list objects with `nats object ls BUCKET`")
            }
            Self::Deleted => ("the key was deleted".to_owned(), "see `nats kv history BUCKET KEY`"),
            Self::NoStream { stream } => {
                (format!("stream `{stream}` not found"), "list streams with `nats stream ls`")
            }
            Self::TooManySubjects => {
                (format!("more than {MAX_SUBJECTS} subjects match"), "use a narrower filter")
            }
            Self::Server(reason) => {
                (format!("NATS error: {reason}"), "contact the server's administrator")
            }
            Self::BadSubject { subject } => (
                format!("`{}` is not a valid NATS subject", subject.escape_debug()),
                "check the JetStream domain, API prefix and inbox prefix",
            ),
            Self::TooLarge => (
                "a value is larger than NATS accepts".to_owned(),
                "raise the server's `max_payload`, or the bucket's maximum value size",
            ),
            Self::BucketFull { bucket } => (
                format!("bucket `{bucket}` is full"),
                "raise its limit with `nats kv edit BUCKET --max-bucket-size SIZE`",
            ),
            Self::StorageFull => (
                "the NATS account or server has no storage left".to_owned(),
                "free some, or raise the limit (`nats account info` shows that of the account)",
            ),
            Self::SizeRequired { bucket } => (
                format!("the NATS account requires a size for the new bucket `{bucket}`"),
                "create it with `nats kv add BUCKET --max-bucket-size SIZE`, or let this user publish to `$JS.API.INFO`",
            ),
        };
        (message, help.to_owned())
    }
}

message_and_help!(NatsFailure);

impl std::error::Error for NatsFailure {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::File { source, .. } => Some(source),
            _ => None,
        }
    }
}
