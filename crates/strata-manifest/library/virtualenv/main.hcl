# Manages a Python virtualenv and the packages in it.

variable "path" {
  description = "The directory of the virtualenv."
  type        = string

  validation {
    condition     = can(regex("^(/[^/\\n]+)+$", var.path))
    error_message = "The path must be absolute, and must not end with a slash."
  }
}

variable "requirements" {
  description = "The packages, as in a `requirements.txt`."
  type        = string

  validation {
    condition     = trimspace(var.requirements) != ""
    error_message = "The requirements must not be empty."
  }
}

variable "python" {
  description = "The interpreter that creates the virtualenv."
  type        = string
  default     = "python3"
}

variable "user" {
  description = "The user who creates the virtualenv and runs pip, or null for the user who runs Strata."
  type        = string
  default     = null
}

variable "environment" {
  description = "Environment variables for pip, such as `PIP_INDEX_URL`."
  type        = map(string)
  default     = {}
}

locals {
  list      = <<-END
    import importlib.metadata
    for line in sorted({f"{it.metadata['Name']}=={it.version}" for it in importlib.metadata.distributions()}):
        print(line)
  END
  installed = "bin/python -IB -c ${shellquote(local.list)}"
}

# Only pip can tell whether a requirement is met, and it may need the network for that. So `set` keeps the requirements
# and the resulting versions in two files. `get` prints the first, and a comment for each difference from the second.
resource "script" "virtualenv" {
  name        = "virtualenv ${var.path}"
  user        = var.user
  state       = var.requirements
  environment = merge(var.environment, { VENV = var.path, PYTHON = var.python })

  get = <<-END
    set -e
    [ -e "$VENV/pyvenv.cfg" ] || exit 0
    cd "$VENV"
    installed=$(${local.installed})
    if [ -e strata-installed.txt ]; then
      cat strata-requirements.txt
      echo "$installed" | grep -vxFf - strata-installed.txt | sed 's/^/# missing: /'
      echo "$installed" | grep -vxFf strata-installed.txt | sed 's/^/# unexpected: /'
    else
      printf '# found in the virtualenv\n%s\n' "$installed"
    fi
  END

  set = <<-END
    set -e
    mkdir -p "$VENV"
    cd "$VENV"
    if [ ! -e pyvenv.cfg ] && [ -n "$(ls -d bin include lib lib64 2>/dev/null)" ]; then
      echo "$VENV has programs or libraries, but is not a virtualenv" >&2
      exit 1
    fi
    bin/python -Im pip --version >/dev/null 2>&1 || "$PYTHON" -Im venv "$VENV"
    trap 'rm -f strata-new.txt' EXIT
    (umask 077; cat >strata-new.txt)
    bin/python -Im pip install --quiet --no-input --disable-pip-version-check --requirement strata-new.txt
    mv strata-new.txt strata-requirements.txt
    ${local.installed} >strata-installed.txt
  END

  # Other files in the directory may be data, so they stay.
  remove = <<-END
    set -e
    cd "$VENV"
    rm -rf bin include lib lib64 strata-installed.txt strata-requirements.txt pyvenv.cfg
    rmdir "$VENV" 2>/dev/null || true
  END
}

output "virtualenv" {
  description = "The virtualenv, which changes when its packages do."
  value       = resource.script.virtualenv
}
