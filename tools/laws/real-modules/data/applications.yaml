profile::web::sites:
  www:
    aliases: [example.com]
    settings:
      rewrites:
        - comment: The news moved to the blog
          rewrite_cond: ["%%{}{REQUEST_METHOD} =GET"]
          rewrite_rule: ["^/news/(.*)$ https://blog.example.com/$1 [R=301,L]"]
  blog:
    settings:
      directories:
        - {path: /srv/www/blog, options: [FollowSymLinks], allow_override: [FileInfo]}
        - {path: /srv/www/blog/admin, require: "ip %{lookup('profile::network')}"}
  shop: {backend: 8081}
  api:
    backend: 8082
    settings:
      request_headers: [set X-Forwarded-Proto https]

profile::mysql::root_password: made-up-root-password
profile::mysql::databases:
  blog: {password: made-up-blog-password}
  shop: {password: made-up-shop-password, grant: [SELECT, INSERT, UPDATE, DELETE]}

profile::postgresql::databases:
  api: {password: made-up-api-password, extensions: [pgcrypto, pg_trgm]}
  reports: {password: made-up-reports-password}
