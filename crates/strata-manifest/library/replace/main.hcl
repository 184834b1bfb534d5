# Replaces every match of a pattern in the lines of a file.

variable "path" {
  description = "The file, which must exist."
  type        = string

  validation {
    condition     = startswith(var.path, "/")
    error_message = "The path must be absolute."
  }
}

variable "pattern" {
  description = "A regular expression for one line, as for `sed -E`."
  type        = string

  validation {
    condition     = can(regex("^([^\\\\\\x00-\\x08\\n]|\\\\[^\\x00-\\x08\\n])+$", var.pattern))
    error_message = "A pattern must be one line, and must not end in a single backslash."
  }
}

variable "replacement" {
  description = "The new text, in which `\\1` is the first group and `\\\\` is a backslash."
  type        = string
  default     = ""

  validation {
    condition     = can(regex("^([^\\\\\\x00-\\x08\\n]|\\\\[0-9\\\\])*$", var.replacement))
    error_message = "A replacement must be one line, with a backslash only before a digit or another backslash."
  }
}

locals {
  # No value can contain this delimiter.
  edit = join("\u0001", ["s", var.pattern, replace(var.replacement, "&", "\\&"), "g"])
  done = "nothing to replace"

  # A secret state hides the diff. With `? :`, the state would be a secret in both cases.
  state = [local.done, sensitive(local.done)][issensitive(local.edit) ? 1 : 0]

  prepare = <<-SH
    set -e
    work=$(mktemp -d)
    trap 'rm -r "$work"' EXIT
    cd "$work"
    printf '%s\n' "$EDIT" >edit
    sed -E -f edit "$FILE" >edited
  SH
}

resource "script" "replace" {
  name        = "replace ${substr(sha256(var.pattern), 0, 8)} in ${var.path}"
  state       = local.state
  file        = var.path
  environment = { FILE = var.path, EDIT = local.edit, DONE = local.done }

  # Prints the lines that would change, with their numbers.
  get = <<-SH
    ${local.prepare}
    awk '
      { getline edited <"edited" }
      $0 != edited "" { print NR ": " $0; found = 1 }
      END { if (!found) print ENVIRON["DONE"] }
    ' <"$FILE"
  SH

  set = <<-SH
    ${local.prepare}
    state=$(cat)
    if [ "$state" = "$DONE" ]; then
      sed -E -f edit edited | cmp -s - edited || { echo "the pattern would change its own result again" >&2; exit 1; }
    else
      # An undo turns `7: text` into the command `7s/.*/text/`.
      printf '%s\n' "$state" | sed -E 's|[\\/&]|\\&|g; s|^([0-9]+): (.*)|\1s/.*/\2/|' >undo
      sed -f undo "$FILE" | sed -E -f edit | cmp -s - "$FILE" || { echo "the lines have changed or moved" >&2; exit 77; }
      mv undo edit
    fi
    sed -E -i --follow-symlinks -f edit "$FILE"
  SH
}

output "replacement" {
  description = "The replacement, which changes when it edits the file."
  value       = resource.script.replace
}
