size     = "m5.large"
servers  = 3
database = { class = "db.m5.large", backup_days = 30 }
