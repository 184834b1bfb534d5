use crate::{Scratch, as_json};

const ALL_KINDS: &str = r#"z = 0x1F
big = 18_446_744_073_709_551_615
floats = [+1_0.5, 1e3, 0.1]
when = [1979-05-27 07:32:00.10z, 1979-05-27, 07:32:00]
text = """
a\r
b"""
dotted."x.y" = {b = true, a = 'no'}

[outer.inner]
[[servers]]
name = "a"
[[servers]]
name = "b"
[outer]
k = 1
"#;

#[test]
fn values_keep_their_order_and_lines_however_the_file_is_saved() {
    let expected = concat!(
        r#"{"z":31,"big":18446744073709551615,"floats":[10.5,1000.0,0.1],"#,
        r#""when":["1979-05-27 07:32:00.10z","1979-05-27","07:32:00"],"text":"a\r\nb","#,
        r#""dotted":{"x.y":{"b":true,"a":"no"}},"#,
        r#""servers":[{"name":"a"},{"name":"b"}],"outer":{"inner":{},"k":1}}"#,
    );
    for text in [ALL_KINDS.to_owned(), format!("\u{feff}{}", ALL_KINDS.replace('\n', "\r\n"))] {
        let scratch = Scratch::new();
        let settings = scratch.merge(&[("a.TOML", &text)]).unwrap();
        assert_eq!(as_json(&settings), expected);
        for (path, line) in
            [("z", 1), ("text", 5), ("dotted.x.y.a", 8), ("servers.1", 13), ("outer.k", 16)]
        {
            assert_eq!(scratch.show(settings.origin(path).unwrap()), format!("a.TOML:{line}"));
        }
    }
}

#[test]
fn errors_have_a_line_and_no_value() {
    let long_key = ["k"; 70].join(".");
    let deep = format!("{}a = 1{}", format!("{long_key} = {{").repeat(70), "}".repeat(70));
    for (text, expected) in [
        ("\na = hunter2", "a.toml:2:5: string values must be quoted"),
        ("a = 1\na = 2", "a.toml:2:1: duplicate key"),
        ("a = 1e99999999999", "a.toml:1:5: the number is too large"),
        (&deep, "collections are nested more than 200 levels deep"),
    ] {
        let error = Scratch::new().error::<serde_json::Value>(&[("a.toml", text)]);
        assert!(error.contains(expected) && !error.contains("hunter2"), "{error}");
    }
}
