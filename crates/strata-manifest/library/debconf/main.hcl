# Manages the answer to a question of a Debian package.

variable "package" {
  description = "The package that asks."
  type        = string

  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9+.:-]*$", var.package))
    error_message = "This is not the name of a Debian package."
  }
}

variable "question" {
  description = "The question, such as `postfix/mailname`."
  type        = string

  validation {
    condition     = can(regex("^\\S+$", var.question))
    error_message = "A question must be one word."
  }
}

variable "type" {
  description = "One of `string`, `boolean`, `select`, `multiselect` and `password`."
  type        = string
  default     = "string"

  validation {
    condition     = contains(["string", "boolean", "select", "multiselect", "password"], var.type)
    error_message = "The type must be `string`, `boolean`, `select`, `multiselect` or `password`."
  }
}

variable "value" {
  description = "The answer, which is a secret if the type is `password`."
  type        = string

  validation {
    condition     = can(regex("^(\\S([^\\r\\n]*\\S)?)?$", var.value)) && !can(regex("\\\\(n|$)", var.value))
    error_message = "An answer must be one line, without spaces around it, `\\n`, or a backslash at its end."
  }
}

locals {
  # The prefix tells an empty answer from a missing question.
  answer = "answer: ${var.value}"

  # With `? :`, the state would be a secret for every type.
  state = [local.answer, sensitive(local.answer)][var.type == "password" ? 1 : 0]
}

resource "script" "answer" {
  name        = "debconf ${var.question}"
  state       = local.state
  environment = { PACKAGE = var.package, QUESTION = var.question, TYPE = var.type }

  # A reply starts with 0 for success, or with 10 for an unknown question.
  get = <<-SH
    reply=$(printf 'GET %s\n' "$QUESTION" | debconf-communicate "$PACKAGE")
    case $reply in
      0) echo "answer: " ;;
      "0 "*) printf 'answer: %s\n' "$${reply#0 }" ;;
      "10 "*) ;;
      *) printf '%s\n' "$reply" >&2; exit 1 ;;
    esac
  SH

  set = <<-SH
    state=$(cat)
    printf '%s %s %s %s\n' "$PACKAGE" "$QUESTION" "$TYPE" "$${state#answer: }" | debconf-set-selections
  SH

  remove = "printf 'UNREGISTER %s\\n' \"$QUESTION\" | debconf-communicate \"$PACKAGE\""
}

output "answer" {
  description = "The answer."
  value       = resource.script.answer
}
