host: web1
role: web
stage: live
