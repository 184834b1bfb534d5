//! Validations of variables.

use crate::site::{Files, Site, check_fails, result};

const PORT: &str = r#"
variable "port" {
  type    = number
  default = 0
  validation {
    condition     = var.port > 0
    error_message = "The port ${var.port} is none."
  }
  validation {
    condition     = var.port < local.limit
    error_message = "The port is above ${local.limit}."
  }
}
locals { limit = 100 }
output "port" { value = 1000 / var.port }
"#;

#[test]
fn an_invalid_variable_blocks_its_dependents() {
    let report = check_fails(PORT, "{}", &["`port` is invalid: The port 0 is none", "main.hcl:6:"]);
    assert_eq!(report.matches("error[").count(), 1, "{report}");
    let report = result(PORT, "{}", r#"{"port": 200}"#);
    assert_eq!(
        report,
        "main.hcl:10:21: error[config-invalid]: `port` is invalid: The port is above 100"
    );
    assert_eq!(result(PORT, "{}", r#"{"port": 50}"#), "port = 20\n");
}

#[test]
fn all_failed_validations_are_reported() {
    let rule = |name: &str, condition: &str| {
        format!(
            "variable \"{name}\" {{\n  type = string\n  validation {{\n    condition = {condition}\n    error_message = \"not {name}\"\n  }}\n}}\n"
        )
    };
    let files = rule("a", "var.a == \"a\"")
        + &rule("b", "contains(local.all, var.b)")
        + "locals {\n  all = [\"b\"]\n  length = 1 / (strlen(var.a) - 1)\n}\noutput \"l\" { value = local.length }\n";
    let report = result(&files, "{}", r#"{"a": "x", "b": "y"}"#);
    let report: Vec<&str> = report.lines().filter_map(|line| line.split(": ").last()).collect();
    assert_eq!(report, ["not a", "not b"]);
}

#[test]
fn module_variables_are_validated() {
    let files = "==> main.hcl <==\nmodule \"m\" {\n  source = \"m\"\n  for_each = { good = 1, bad = 0 }\n  n = each.value\n}\noutput \"x\" { value = module.m }\n==> m/main.hcl <==\nvariable \"n\" {\n  type = number\n  validation {\n    condition = var.n > 0\n    error_message = \"It must be positive.\"\n  }\n}\noutput \"share\" { value = 1 / var.n }\n";
    let report = check_fails(
        files,
        "{}",
        &["`n` is invalid: It must be positive", "m/main.hcl:4:", "main.hcl:4:7"],
    );
    assert_eq!(report.matches("error[").count(), 1, "{report}");
}

#[test]
fn a_validation_needs_a_bool_and_a_string() {
    let rule = |condition: &str, message: &str| {
        format!(
            "variable \"v\" {{\n  type = string\n  default = \"x\"\n  validation {{\n    condition = {condition}\n    error_message = {message}\n  }}\n}}\n"
        )
    };
    check_fails(&rule("\"yes\"", "\"m\""), "{}", &["the condition must be true or false"]);
    check_fails(&rule("false", "[1]"), "{}", &["the error message must be a string"]);
    check_fails(&rule("facts.missing", "\"m\""), "{}", &["`missing`"]);
    let incomplete = "variable \"v\" {\n  type = string\n  default = \"x\"\n  validation { condition = true }\n}\n";
    check_fails(incomplete, "{}", &["`error_message`"]);
}

#[test]
fn validation_errors_hide_secrets() {
    let files = "variable \"v\" {\n  type = string\n  sensitive = true\n  validation {\n    condition = strlen(var.v) > 20\n    error_message = \"The token ${var.v} is short.\"\n  }\n}\n";
    let site = Site::new(Files::of(files));
    let failure = site.catalog("{}", r#"{"v": "s3cret"}"#).expect_err("it is short");
    let report = site.rendered(&failure) + &format!("{failure:?}");
    assert!(!report.contains("s3cret") && report.contains("`v` is invalid"), "{report}");
}
