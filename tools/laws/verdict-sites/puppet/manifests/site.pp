node 'web1' { include base, web }
node 'vault1' { include base, store }
node default { include base }
