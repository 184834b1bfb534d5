//! Collects our results and checks them all in one run of `oracle.go`.

use strata_testing::{needs, output_of};

#[derive(Default)]
pub(crate) struct Oracle {
    queries: String,
    ours: String,
}

impl Oracle {
    /// Records our result for a function that cannot fail.
    pub(crate) fn check(&mut self, name: &str, arguments: &[&str], ours: impl AsRef<[u8]>) {
        self.check_fallible(name, arguments, Some(ours));
    }

    /// Records our result. `None` means that Go must return an error.
    pub(crate) fn check_fallible(
        &mut self,
        name: &str,
        arguments: &[&str],
        ours: Option<impl AsRef<[u8]>>,
    ) {
        self.queries.push_str(name);
        for argument in arguments {
            self.queries.push(' ');
            write_hex(argument.as_bytes(), &mut self.queries);
        }
        self.queries.push('\n');
        match ours {
            Some(result) => write_hex(result.as_ref(), &mut self.ours),
            None => self.ours.push_str("error"),
        }
        self.ours.push('\n');
    }

    pub(crate) fn verify(self) {
        needs!("go");
        let answers = run_go(&self.queries);
        let total = self.ours.lines().count();
        assert_eq!(answers.lines().count(), total);
        assert!(answers.matches("skip").count() < total / 10, "Go skipped too many queries");
        let differences: Vec<_> =
            (self.queries.lines().zip(self.ours.lines()).zip(answers.lines()))
                .filter(|((_, ours), go)| ours != go && *go != "skip")
                .map(|((query, ours), go)| {
                    format!("{}: ours {}, Go {}", decode(query), decode(ours), decode(go))
                })
                .collect();
        let count = differences.len();
        assert!(
            count == 0,
            "{count} of {total} differ:\n{}",
            differences[..count.min(40)].join("\n")
        );
    }
}

#[expect(clippy::disallowed_methods, reason = "finds the user's cache")]
fn run_go(queries: &str) -> String {
    let mut go = strata_testing::command("go");
    go.args(["run", concat!(env!("CARGO_MANIFEST_DIR"), "/tests/go/oracle.go")]);
    // In an empty home, Go would compile its standard library each time.
    if let Some(home) = std::env::var_os("HOME") {
        go.env("HOME", home).env("GOENV", "off");
    }
    output_of(&mut go, queries)
}

fn write_hex(bytes: &[u8], out: &mut String) {
    for byte in bytes {
        out.extend([byte >> 4, byte & 15].map(|n| char::from(b"0123456789abcdef"[usize::from(n)])));
    }
}

/// Makes the hex fields of a line readable.
fn decode(line: &str) -> String {
    let fields = line.split(' ').map(|field| {
        let byte = |at| u8::from_str_radix(field.get(at..at + 2)?, 16).ok();
        match (0..field.len()).step_by(2).map(byte).collect::<Option<Vec<_>>>() {
            Some(bytes) => format!("{:?}", String::from_utf8_lossy(&bytes)),
            None => field.to_owned(),
        }
    });
    fields.collect::<Vec<_>>().join(" ")
}
