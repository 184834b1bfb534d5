$role = regsubst($trusted['hostname'], '\d+$', '')

node default {
  lookup('classes', Array[String], 'unique').include
}
