//! Positions, cancellation, the life cycle, and changes outside the editor.

use serde_json::json;
use strata_testing::needs;

use super::client::Editor;
use super::{COMMON, TEMPLATE, WEB, site};

#[test]
fn positions_count_utf16_in_files_with_crlf_or_a_byte_order_mark() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(r"printf '\357\273\277/* 😀 */ class profile::tiny {\r\n}\r\n' >site/profile/manifests/tiny.pp");
    let mut editor = Editor::start(&scratch);
    let file = "manifests/site.pp";
    for mark in ["", "\u{feff}"] {
        editor.set(
            file,
            &format!(
                "{mark}# é\r\n$a = '😀é' $b = 1\r\nnotice('😀', $b)\r\ninclude profile::tiny\r\n"
            ),
        );
        editor.replace(file, "é' $b", "😀' $b");
        let range = json!({ "start": { "line": 1, "character": 13 }, "end": { "line": 1, "character": 14 } });
        assert_eq!(editor.at("definition", file, ", $‸b")[0]["range"], range);
    }
    let start = &editor.at("definition", file, "profile::‸tiny")[0]["range"]["start"];
    assert_eq!(*start, json!({ "line": 0, "character": 15 }));

    editor.replace(file, "'😀', $b)", "'😀', $b, nosuch())");
    assert_eq!(
        editor.diagnostics(file)[0]["range"]["start"],
        json!({ "line": 2, "character": 17 })
    );

    editor.set("other.hcl", "a=\"😀\"\r\nlong=2\r\n");
    let mut params = editor.document("other.hcl");
    params["options"] = json!({ "tabSize": 8, "insertSpaces": false });
    let edits = editor.request("textDocument/formatting", &params);
    assert_eq!(editor.edited("other.hcl", &edits), "a    = \"😀\"\r\nlong = 2\r\n");
}

#[test]
fn a_busy_site_delays_neither_formatting_nor_cancelling() {
    needs!("git");
    let scratch = site("puppet");
    // The code actions of a template read this file, and so wait for as long as the test wants.
    let pipe = scratch.0.path().join(".cache/strata/editor/hosts.json");
    scratch.run("mkdir -p ~/.cache/strata/editor; mkfifo ~/.cache/strata/editor/hosts.json");
    let mut editor = Editor::start(&scratch);
    let in_template = editor.cursor(TEMPLATE, "@‸port");
    let running = editor.ask("textDocument/codeAction", &in_template);
    let gate = std::fs::File::create(pipe).unwrap();
    let queued = editor.ask("textDocument/references", &in_template);
    let waiting = editor.ask("textDocument/hover", &in_template);

    for id in [running, queued] {
        editor.notify("$/cancelRequest", &json!({ "id": id }));
        assert_eq!(editor.response(id)["error"]["code"], -32800);
    }
    editor.set("new.tf", "locals {\na=1\n}\n");
    let mut params = editor.document("new.tf");
    params["options"] = json!({ "tabSize": 2, "insertSpaces": true });
    assert_eq!(editor.request("textDocument/formatting", &params)[0]["newText"], "  a = 1");
    assert_eq!(editor.request("textDocument/documentSymbol", &params)[0]["name"], "locals");
    assert!(editor.received.iter().all(|it| it["id"] != waiting));

    drop(gate);
    assert!(editor.response(waiting)["result"].is_object());
    assert_eq!(
        editor.received.iter().filter(|it| it["id"] == running || it["id"] == queued).count(),
        2
    );
}

#[test]
fn the_life_cycle_and_bad_messages_follow_the_specification() {
    needs!("git");
    let scratch = site("puppet");
    let mut editor = Editor::uninitialized(&scratch);
    let mut code = |method, params| {
        let id = editor.ask(method, &params);
        editor.response(id)["error"]["code"].as_i64()
    };
    assert_eq!(code("textDocument/hover", json!({})), Some(-32002));
    assert_eq!(code("initialize", json!({ "capabilities": {} })), None);
    assert_eq!(code("textDocument/hover", json!({ "position": "x" })), Some(-32602));
    assert_eq!(code("textDocument/rename", json!({})), Some(-32601));
    let closed = json!({ "textDocument": { "uri": "untitled:1" }, "position": { "line": 0, "character": 0 } });
    assert_eq!(code("textDocument/hover", closed.clone()), None);
    assert_eq!(code("shutdown", json!(null)), None);
    assert_eq!(code("textDocument/hover", closed), Some(-32600));
    editor.notify("exit", &json!(null));
    assert_eq!(editor.leave().status.code(), Some(0));

    assert_eq!(Editor::start(&scratch).leave().status.code(), Some(1));
}

#[test]
fn open_files_follow_a_change_of_branch() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(&format!(
        "git switch -qc other; sed -i 's/Integer $port/String $port/' {WEB}
        git mv site/profile/manifests/base.pp site/profile/manifests/core.pp
        sed -i s/::base/::core/ site/profile/manifests/core.pp; commit 2>/dev/null; git switch -q main"
    ));
    let mut editor = Editor::start(&scratch);
    let (data, code) = ("data/roles/web.yaml", "site/role/manifests/web.pp");
    editor.replace(code, "include", "include profile::base\n  include");
    assert_eq!([editor.findings(data), editor.findings(code)].concat(), [""; 0]);

    scratch.run("git switch -q other");
    editor.await_findings(data, &["2: type-mismatch"]);
    editor.await_findings(code, &["2: unknown-class"]);
    assert_eq!(
        editor.completions(code, "include profile::‸base"),
        ["profile::core", "profile::web"]
    );

    scratch.run("git switch -q main");
    editor.await_findings(data, &[]);
    editor.await_findings(code, &[]);
}

#[test]
fn unsaved_text_counts_for_other_files_until_it_is_closed() {
    needs!("git");
    let scratch = site("puppet");
    let mut editor = Editor::start(&scratch);
    editor.open(COMMON);
    editor.replace(WEB, "'running', ", "");
    editor.await_findings(COMMON, &["2: type-mismatch"]);
    editor.close(WEB);
    editor.await_findings(COMMON, &[]);
}

#[test]
fn places_keep_the_name_by_which_the_editor_knows_the_site() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run("ln -s control '../my sité'");
    let mut editor = Editor::start(&scratch);
    editor.root.set_file_name("my sité");
    assert_eq!(editor.places("definition", COMMON, "web::‸ensure"), [format!("{WEB}:2")]);
}

#[test]
fn a_broken_site_file_is_reported_and_its_repair_is_noticed() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run("echo '[site' >strata.toml");
    let mut editor = Editor::start(&scratch);
    editor.replace(COMMON, "running", "1");
    let warning = &editor.diagnostics(COMMON)[0];
    assert!(warning["message"].as_str().unwrap().contains("strata.toml:1"), "{warning}");
    scratch.run("rm strata.toml");
    editor.await_findings(COMMON, &["2: type-mismatch"]);
}

#[test]
fn a_plain_editor_gets_a_flat_outline_and_fixes_as_commands() {
    needs!("git");
    let scratch = site("puppet");
    let mut editor = Editor::uninitialized(&scratch);
    let server = editor.request("initialize", &json!({ "capabilities": {} }));
    assert_eq!(server["capabilities"]["codeActionProvider"], true);
    let outline = editor.at("documentSymbol", WEB, "‸");
    assert_eq!(outline[1]["containerName"], outline[0]["name"]);
    assert_eq!(outline[1]["location"]["uri"], editor.uri(WEB));

    editor.replace(COMMON, "classes", "profile::web::prot: 80\nclasses");
    let command = editor.at("codeAction", COMMON, "‸prot")[0].clone();
    editor.request("workspace/executeCommand", &command);
    let edit = editor.message(|it| it["method"] == "workspace/applyEdit");
    let edits = &edit["params"]["edit"]["changes"][editor.uri(COMMON)];
    assert!(editor.edited(COMMON, edits).starts_with("profile::web::port: 80\n"));
}

#[test]
fn a_slow_request_gives_way_to_a_completion_and_is_answered_afterwards() {
    needs!("git");
    let scratch = site("puppet");
    // The packaged program needs more hosts to be slow.
    let hosts = if std::env::var_os("STRATA_PROGRAM").is_some() { 6000 } else { 300 };
    scratch.run(&format!(r#"for n in $(seq {hosts}); do echo "id: $n" >facts/web$n.yaml; done"#));
    // Each lookup of the hover runs through a long chain of tokens, for a host of its own.
    scratch.run(
        r#"for n in $(seq 40); do echo "key$n: \"%{lookup('key$((n + 1))')}%{facts.id}\""; done >>data/common.yaml
        echo 'key41: end' >>data/common.yaml"#,
    );
    let mut editor = Editor::start(&scratch);
    let [key, attribute] = [editor.cursor(COMMON, "‸key1:"), editor.cursor(WEB, "cont‸ent")];
    let hover = editor.ask("textDocument/hover", &key);
    let completion = editor.ask("textDocument/completion", &attribute);
    assert_eq!(editor.response(completion)["result"]["items"][0]["label"], "content");
    assert!(editor.received.iter().all(|it| it["id"] != hover));
    assert!(editor.response(hover)["result"].to_string().contains("more values"));
}
