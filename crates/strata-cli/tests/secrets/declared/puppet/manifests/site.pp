node web { include app }
node idle { }
