# Selects one of the alternatives for a program on Debian or Ubuntu.

variable "name" {
  description = "The name of the alternatives, such as `editor`."
  type        = string

  validation {
    condition     = can(regex("^\\w[\\w.+-]*$", var.name))
    error_message = "A name is one word, such as `editor`."
  }
}

variable "path" {
  description = "The program to select, such as `/usr/bin/vim.basic`."
  type        = string

  validation {
    condition     = startswith(var.path, "/")
    error_message = "The path must be absolute."
  }
}

variable "link" {
  description = "The common link, such as `/usr/bin/editor`, if no package registers the program."
  type        = string
  default     = null
}

variable "priority" {
  description = "The priority with which `link` registers the program."
  type        = number
  default     = 50
}

resource "script" "registration" {
  name        = "alternative ${var.path} for ${var.name}"
  state       = "priority ${var.priority}"
  environment = { NAME = var.name, PROGRAM = var.path, LINK = var.link }

  # `--query` fails for a name that has no alternatives yet.
  get = <<-SH
    set -e
    selections=$(update-alternatives --get-selections)
    echo "$selections" | cut -d ' ' -f 1 | grep -qxF "$NAME" || exit 0
    details=$(update-alternatives --query "$NAME")
    echo "$details" | awk '$0 == "Alternative: " ENVIRON["PROGRAM"] { getline; print "priority", $2 }'
  SH

  set    = "read -r _ priority && update-alternatives --install \"$LINK\" \"$NAME\" \"$PROGRAM\" \"$priority\""
  remove = "update-alternatives --remove \"$NAME\" \"$PROGRAM\""

  control { if = var.link != null }
}

resource "script" "selection" {
  name        = "alternative ${var.name}"
  state       = var.path
  environment = { NAME = var.name }
  depends_on  = [resource.script.registration]

  get = <<-SH
    set -e
    selections=$(update-alternatives --get-selections)
    echo "$selections" | while read -r name mode program; do
      [ "$name" = "$NAME" ] || continue
      if [ "$mode" = auto ]; then echo auto; else echo "$program"; fi
    done
  SH

  set = <<-SH
    program=$(cat)
    if [ "$program" = auto ]; then
      update-alternatives --auto "$NAME"
    else
      update-alternatives --set "$NAME" "$program"
    fi
  SH
}

output "selection" {
  description = "The selection."
  value       = resource.script.selection
}
