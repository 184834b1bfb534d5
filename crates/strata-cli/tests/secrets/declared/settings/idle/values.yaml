db: {phrase: Secret1beside}
