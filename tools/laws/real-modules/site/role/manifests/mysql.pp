# Holds the databases of the blog and the shop.
class role::mysql {
  include profile::mysql
  profile::job { 'dump-mysql': command => '/usr/bin/mysqldump --all-databases --result-file=/var/backups/mysql.sql' }
}
