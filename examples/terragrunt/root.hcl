terraform {
  source = "${get_parent_terragrunt_dir()}/modules//shop"
}

inputs = yamldecode(file(find_in_parent_folders("stage.yaml")))
