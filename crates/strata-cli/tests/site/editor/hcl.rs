//! Layered projects and Terraform.

use strata_testing::needs;

use super::client::{Editor, strings};
use super::site;
use crate::Scratch;

const LAYER: &str = "layers/common.yaml";
const LIVE: &str = "shop/env/live.tfvars";
const VARIABLES: &str = "shop/variables.tf";

#[test]
fn findings_in_layers_variable_files_and_modules() {
    needs!("git");
    let scratch = site("cluster");
    let mut editor = Editor::start(&scratch);
    editor.replace(LAYER, "Hello", "[1]");
    assert_eq!(editor.findings(LAYER), ["1: type-mismatch"]);
    editor.close(LAYER);
    editor.replace("main.hcl", "var.greeting", "var.greting");
    assert_eq!(editor.findings("main.hcl"), ["28: syntax"]);

    let scratch = site("stacks");
    let mut editor = Editor::start(&scratch);
    editor.replace(LIVE, "= 3", "= \"three\"\nsi");
    assert_eq!(editor.findings(LIVE), ["2: type-mismatch", "3: syntax"]);
    editor.replace("shop/main.tf", "var.size", "var.sise\n  tags =");
    assert_eq!(editor.findings("shop/main.tf"), ["4: module-undeclared", "5: syntax"]);
    editor.close("shop/main.tf");
    let code = r#"resource "aws_instance" "own" {
  provider = aws_like.west
  dynamic "root_device" {
    for_each = aws_instance.wbe.id
    content { size = root_device.value + aws_instance.web.size }
  }
  ami = data.aws_ami.none.id
}
"#;
    editor.set("shop/new.tf", code);
    assert_eq!(editor.findings("shop/new.tf"), ["4: module-undeclared", "7: module-undeclared"]);
}

#[test]
fn names_in_a_layered_project_lead_to_each_other() {
    needs!("git");
    let scratch = site("cluster");
    let mut editor = Editor::start(&scratch);
    editor.replace("main.hcl", "max_age = \"1d\"", "max_age = var.");
    for (file, place, expected) in [
        ("main.hcl", "var.‸greeting", "main.hcl:1"),
        ("main.hcl", "local.‸web_port", "main.hcl:11"),
        ("main.hcl", "\"./‸web\"", "web/main.hcl:1"),
        ("main.hcl", "‸greeting = var", "web/main.hcl:5"),
        ("main.hcl", "variable \"‸greeting", "layers/common.yaml:1"),
        (LAYER, "‸greeting", "main.hcl:1"),
        ("web/main.hcl", "resource.file.‸settings", "web/main.hcl:30"),
    ] {
        assert_eq!(editor.places("definition", file, place), [expected], "{place}");
    }
    assert_eq!(
        editor.places("references", LAYER, "‸greeting"),
        ["layers/common.yaml:1", "main.hcl:1", "main.hcl:28"]
    );
}

#[test]
fn names_in_terraform_lead_to_each_other() {
    needs!("git");
    let scratch = site("stacks");
    let mut editor = Editor::start(&scratch);
    assert_eq!(editor.places("definition", LIVE, "‸servers"), ["shop/variables.tf:6"]);
    let files = [
        "shop/env/common.tfvars:1",
        "shop/env/live.tfvars:1",
        "shop/main.tf:4",
        "shop/variables.tf:1",
    ];
    assert_eq!(editor.places("references", "shop/main.tf", "var.‸size"), files);
    assert_eq!(editor.places("definition", "dns/live/main.tf", "‸ttl"), ["modules/zone/main.tf:5"]);
    let calls = editor.places("definition", "modules/zone/main.tf", "variable \"‸domain");
    assert_eq!(calls, ["dns/live/main.tf:3", "dns/test/main.tf:3"]);
    assert_eq!(
        strings(&editor.at("documentSymbol", VARIABLES, "‸"), "name")[0],
        "variable \"size\""
    );
}

#[test]
fn a_hover_has_the_value_for_each_host_or_stack() {
    needs!("git");
    let scratch = site("stacks");
    let mut editor = Editor::start(&scratch);
    let hover = editor.hover("shop/main.tf", "var.‸size");
    for part in
        ["var.size: string = \"t3.nano\"", "\"m5.large\"", "shop/env/live.tfvars:1", "\"t3.small\""]
    {
        assert!(hover.contains(part), "{hover}");
    }
    let hover = editor.hover("modules/zone/main.tf", "var.‸ttl");
    assert!(hover.contains("3600  dns/live") && hover.contains("300   dns/test"), "{hover}");
    assert_eq!(editor.hints("shop/env/common.tfvars")[0], "1: wins for 2 of 3 stacks");

    let scratch = site("cluster");
    let mut editor = Editor::start(&scratch);
    assert!(
        editor
            .hover("main.hcl", "var.‸greeting")
            .contains("\"Hello\"  all 4 hosts  layers/common.yaml:1")
    );
    assert!(editor.hover("web/main.hcl", "var.‸database}").contains("web1, web2"));
    assert!(editor.hover("main.hcl", "‸values(").starts_with("```hcl\nvalues("));
}

#[test]
fn a_member_has_its_own_values() {
    needs!("git");
    let scratch = site("webstack");
    let expected = scratch.run("strata lookup gateway.listen.port --hosts");
    let mut editor = Editor::start(&scratch);
    for (file, place) in [("main.hcl", "listen.po‸rt"), ("layers/stages/live.yaml", "po‸rt")] {
        let hover = editor.hover(file, place);
        assert!(hover.starts_with("```hcl\nvar.gateway.listen.port\n"), "{hover}");
        for location in expected.split_whitespace().filter(|it| it.contains(".yaml:")) {
            assert!(hover.contains(location), "{location}: {hover}");
        }
        assert!(hover.contains("\n443 "), "{hover}");
        let variable = editor.places("definition", "main.hcl", "var.‸gateway");
        assert_eq!(editor.places("definition", file, place), variable);
    }
}

#[test]
fn a_half_typed_local_leaves_the_others_a_value_or_a_reason() {
    needs!("git");
    let scratch = site("webstack");
    let mut editor = Editor::start(&scratch);
    let saved = editor.text("main.hcl");
    for (typed, finding, expected) in [
        ("var.", "2: syntax", "\"live\" "),
        ("var.gate", "2: syntax", "(unknown while the configuration has an error)"),
        ("var.gateway.lis", "2: failing-host", "all 4 hosts  main.hcl:2"),
        ("jsonencod(1)", "2: failing-host", "all 4 hosts  main.hcl:2"),
    ] {
        editor.set("main.hcl", &saved.replacen('\n', &format!("\n  z = {typed}\n"), 1));
        assert_eq!(editor.findings("main.hcl"), [finding], "{typed}");
        let hover = editor.hover("main.hcl", "local.‸stage");
        assert!(hover.contains(expected), "{typed}: {hover}");
    }
}

#[test]
fn a_fleet_that_is_too_large_to_evaluate_gets_a_note() {
    needs!("git");
    let scratch = site("cluster");
    assert_eq!(Editor::start(&scratch).findings("main.hcl"), [] as [std::string::String; 0]);
    scratch.run(
        "cd facts; first=$(ls | tail -n 1); for n in $(seq 200); do cp $first more$n-$first; done",
    );
    assert_eq!(Editor::start(&scratch).findings("main.hcl"), ["1: failing-host"]);
}

#[test]
fn a_host_that_needs_a_key_gets_a_note() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(
        r#"rm -r ./*; mkdir facts; echo '{}' >facts/web1.json
        printf '[site]\ndata-hierarchy = "hierarchy.yaml"\nfacts = "facts"\n' >strata.toml
        echo 'layers: [{path: secret.yaml, decrypt: sops}]' >hierarchy.yaml
        cat >secret.yaml <<'END'
token: ENC[AES256_GCM,data:dGVzdA==,type:str]
sops: {lastmodified: '2026-01-01T00:00:00Z', version: 3.10.2}
END
        cat >main.hcl <<'END'
variable "token" { type = string }
resource "file" "token" {
  path    = "/etc/token"
  content = var.token
}
END
        commit"#,
    );
    assert_eq!(Editor::start(&scratch).findings("main.hcl"), [""; 0]);
    scratch.run(
        r#"sed -i 's/content = var.token/count = nonsensitive(var.token != "") ? 1 : 0/' main.hcl"#,
    );
    assert_eq!(Editor::start(&scratch).findings("main.hcl"), ["1: failing-host"]);
}

#[test]
fn completion_knows_what_may_stand_at_the_cursor() {
    needs!("git");
    let scratch = site("cluster");
    let mut editor = Editor::start(&scratch);
    for (typed, expected) in [
        ("locals {\n  a = var.‸\n}", "database_password greeting"),
        ("locals {\n  a = \"${local.w‸", "web_port"),
        ("locals {\n  a = facts.r‸\n}", "role"),
        ("locals {\n  a = jsonen‸\n}", "jsonencode"),
        ("resource \"serv‸\"", "service"),
        ("resource \"file\" \"a\" {\n  ow‸\n}", "owner"),
        ("resource \"file\" \"a\" {\n  control {\n    ‸\n  }\n}", "if unless"),
        ("resource \"file\" \"a\" {\n  health_check { tr‸", "tries try_sleep"),
        ("resource \"file\" \"a\" {\n  control {}\n  ow‸\n}", "owner"),
        ("module \"a\" {\n  source = \"./web\"\n  gr‸\n}", "greeting"),
    ] {
        editor.set("new.hcl", &typed.replace('‸', ""));
        assert_eq!(editor.completions("new.hcl", typed).join(" "), expected, "{typed}");
    }
    editor.set(LAYER, "gre");
    assert_eq!(editor.completions(LAYER, "gre‸"), ["greeting"]);

    let scratch = site("webstack");
    let mut editor = Editor::start(&scratch);
    for (typed, expected) in [
        ("locals {\n  a = var.shops[\"books\"].op‸\n}", "open"),
        ("locals {\n  a = var.shops.books.op‸\n}", "open"),
        ("locals {\n  a = module.exporter[0].conf‸\n}", "config_path"),
    ] {
        editor.set("new.hcl", &typed.replace('‸', ""));
        assert_eq!(editor.completions("new.hcl", typed), [expected], "{typed}");
    }

    let scratch = site("stacks");
    let mut editor = Editor::start(&scratch);
    editor.replace("shop/main.tf", "var.database.class", "var.database.");
    assert_eq!(editor.completions("shop/main.tf", "var.database.‸"), ["backup_days", "class"]);
    editor.set(LIVE, "s");
    assert_eq!(editor.completions(LIVE, "s‸"), ["servers", "size"]);
}

#[test]
fn the_arguments_and_outputs_of_a_local_module_are_checked() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run("echo 'output \"id\" { value = 1 }' >modules/zone/outputs.tf");
    let mut editor = Editor::start(&scratch);
    let code = r#"module "one" {
  source = "../../modules/zone"
  domian = "a"
}
module "many" {
  source   = "../../modules/zone"
  for_each = toset(["a"])
  domain   = each.key
}
locals {
  right = [module.one.id, module.many.a.id, module.many["a"].id, module.many.a]
  wrong = [module.one.di, module.many["a"].name]
  tried = try(module.one.name, null)
}
"#;
    editor.set("dns/live/more.tf", code);
    let undeclared = ["3", "12", "12"].map(|line| format!("{line}: module-undeclared"));
    let findings = editor.findings("dns/live/more.tf");
    assert_eq!((&*findings[0], &findings[1..]), ("1: module-variable", &undeclared[..]));
}

#[test]
fn a_unit_may_declare_a_name_for_its_module() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(
        r#"mkdir app; echo 'output "a" { value = var.env }' >app/main.tf
        printf '%s\n' 'generate "v" {' 'path = "v.tf"' 'if_exists = "overwrite"' \
            'contents = "variable env {}"' '}' >app/terragrunt.hcl"#,
    );
    assert_eq!(Editor::start(&scratch).findings("app/main.tf"), [""; 0]);
}

#[test]
fn a_linked_file_is_part_of_the_module_that_has_the_link() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(
        r#"mkdir shared; echo 'locals { prefix = "shop-${var.size}" }' >shared/names.tf
        ln -s ../shared/names.tf shop/names.tf; echo 'output "name" { value = local.prefix }' >shop/out.tf"#,
    );
    let mut editor = Editor::start(&scratch);
    assert_eq!(editor.findings("shared/names.tf"), [""; 0]);
    editor.close("shared/names.tf");
    assert_eq!(editor.findings("shop/names.tf"), [""; 0]);
    assert_eq!(
        editor.places("references", "shop/names.tf", "‸prefix"),
        ["shop/names.tf:1", "shop/out.tf:1"]
    );
    editor.replace("shop/names.tf", "shop-", "store-");
    assert!(editor.hover("shop/out.tf", "local.‸prefix").contains("store-m5.large"));
}

#[test]
fn a_hover_has_all_roots_of_a_variable_file_and_the_code_of_an_unknown_local() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(
        r#"rm -r ./*; mkdir vars; echo 'region = "eu"' >vars/live.tfvars
        for root in billing shop; do
            mkdir $root
            printf 'variable "region" {}\nresource "a_b" "c" {}\nlocals {\n  id = a_b.c.id\n}\n' >$root/main.tf
        done; commit"#,
    );
    let mut editor = Editor::start(&scratch);
    let hover = editor.hover("vars/live.tfvars", "‸region");
    assert!(hover.contains("billing") && hover.contains("shop"), "{hover}");
    let hover = editor.hover("shop/main.tf", "‸id =");
    assert!(hover.contains("local.id = a_b.c.id"), "{hover}");
}
