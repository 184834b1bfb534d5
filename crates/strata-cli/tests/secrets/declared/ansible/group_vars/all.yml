phrase: !vault |
  $ANSIBLE_VAULT;1.1;AES256
  Secret1vault
url: postgres://app:Secret1url@db/app
line: "url = {{ url | upper }}"
room: Plain1room
