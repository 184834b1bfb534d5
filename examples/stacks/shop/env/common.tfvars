size     = "t3.small"
database = { class = "db.t3.micro" }
