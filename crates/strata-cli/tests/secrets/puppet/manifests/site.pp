[
  'a_url',
  'a_pem',
  'db_password',
  'a_digest',
  'a_access',
  'a_line',
  'a_server',
  'ssl_key',
  'secret_arn',
  'db_secret',
  'kms_key_id',
  'a_code',
  'a_typed',
  'a_wrapped',
  'a_converted',
  'a_cipher',
  'a_map',
  'a_login',
  'a_licence',
  'a_copy',
].each |$key| { notify { $key: message => lookup($key) } }

class unused (Sensitive $word = lookup('a_typed')) {
  $all = lookup('a_map')
  notice(Sensitive(lookup('a_wrapped')), Sensitive($all['word']))
}

user { 'ann': password => lookup('a_login') }
file { '/etc/licence': content => lookup('a_licence'), show_diff => false }
notify { 'computed': message => [lookup('a_url'), lookup('a_pem'), lookup('a_map.word')].map |$it| { upcase($it) } }
notify { 'derived': message => ['db_password', 'a_code'].map |$key| { upcase("app:${lookup($key)}") } }
