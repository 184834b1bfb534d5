openapi: 3.0.3
info:
  title: Strata
  version: "1"
  description: >-
    Every page of the explorer is JSON below `/api`. A secret is replaced with the string `(sensitive)`.
    Later versions may add fields. The routes below `/api/v1` are those of Hiera Data Manager (HDM).
    Each site of the repository has the same routes below the `page` that `/api/site` lists for it.
    Without that start, the revisions and the findings cover all sites, and any other route goes to the site that has its subject.
security: [{}, {bearer: []}, {basic: []}]
paths:
  /api/site:
    get:
      summary: Describe the site, or wait until it changes
      parameters:
        - {name: after, in: query, schema: {type: integer}, description: "Wait up to 2 seconds while `version` is this one."}
      responses:
        "200": {description: The site., content: {application/json: {schema: {$ref: "#/components/schemas/Site"}}}}
        default: &error {$ref: "#/components/responses/Error"}
  /api/hosts:
    get:
      summary: List the hosts that pass all filters
      parameters:
        - &q {$ref: "#/components/parameters/q"}
        - &node {$ref: "#/components/parameters/node"}
        - &where {$ref: "#/components/parameters/where"}
        - {name: file, in: query, schema: {type: string}, description: Hosts that read this data file.}
        - {name: key, in: query, schema: {type: string}, description: "Hosts that get the same value of this key as `like`, or a list with `has`."}
        - {name: like, in: query, schema: {type: string}, description: "A host; see `key`."}
        - {name: has, in: query, schema: {type: string}, description: "A member of a list; see `key`."}
        - &merge {$ref: "#/components/parameters/merge"}
        - &from {$ref: "#/components/parameters/from"}
        - &to {$ref: "#/components/parameters/to"}
        - {name: group, in: query, schema: {type: integer, minimum: 1}, description: "Hosts in this group of the comparison of `from` and `to`."}
        - &page {$ref: "#/components/parameters/page"}
        - &limit {$ref: "#/components/parameters/limit"}
      responses:
        "200": {description: One page of hosts., content: {application/json: {schema: {$ref: "#/components/schemas/Hosts"}}}}
        default: *error
  /api/hosts/{host}:
    get:
      summary: Show a host's facts in use, its levels and its values
      parameters: [&host {$ref: "#/components/parameters/host"}, *q, *page, *limit]
      responses:
        "200": {description: "The host, with one page of keys.", content: {application/json: {schema: {$ref: "#/components/schemas/Host"}}}}
        default: *error
  /api/new-host:
    get:
      summary: Show what a host that does not exist yet would get
      description: The other addresses take the `name` of the answer as a host.
      parameters:
        - {name: name, in: query, schema: {type: string}, description: The name of the new host.}
        - {name: model, in: query, schema: {type: string}, description: "The host whose facts it starts from. Without one, its other facts are unknown."}
        - {name: facts, in: query, schema: {type: string}, description: "Facts such as `role=web`, separated by spaces."}
        - *q
        - *page
        - *limit
      responses:
        "200": {description: "The host, with one page of keys.", content: {application/json: {schema: {$ref: "#/components/schemas/Host"}}}}
        default: *error
  /api/hosts/{host}/keys/{key}:
    get:
      summary: Show a host's value of a key, and where it comes from
      parameters: [*host, &key {$ref: "#/components/parameters/key"}, *merge, *page]
      responses:
        "200": {description: "The whole answer, whatever the page.", content: {application/json: {schema: {$ref: "#/components/schemas/Answer"}}}}
        default: *error
  /api/hosts/{host}/catalog:
    get:
      summary: Show a host's classes and resources, or its rendered files
      parameters:
        - *host
        - {name: facts, in: query, schema: {type: string}, description: "Facts to add to those of the host, such as `role=web`, separated by spaces."}
        - *q
        - *page
        - *limit
      responses:
        "200": {description: "All classes, and one page of resources.", content: {application/json: {schema: {$ref: "#/components/schemas/Catalog"}}}}
        default: *error
  /api/keys:
    get:
      summary: List the root keys
      parameters: [*q, *page, *limit]
      responses:
        "200": {description: One page of keys., content: {application/json: {schema: {$ref: "#/components/schemas/Keys"}}}}
        default: *error
  /api/keys/{key}:
    get:
      summary: Show who gets which value of a key
      parameters: [*key, *q, *node, *where, *merge, *page, *limit]
      responses:
        "200": {description: "One page of results, most hosts first.", content: {application/json: {schema: {$ref: "#/components/schemas/Values"}}}}
        default: *error
  /api/files:
    get:
      summary: List the data files
      parameters: [*q, *page, *limit]
      responses:
        "200": {description: One page of files., content: {application/json: {schema: {$ref: "#/components/schemas/Files"}}}}
        default: *error
  /api/files/{path}:
    get:
      summary: Show a file of data or code, who reads it, and which of its values win
      parameters:
        - {name: path, in: path, required: true, schema: {type: string}, description: The path as a location has it.}
        - *page
        - *limit
      responses:
        "200": {description: "The file, with one page of lines.", content: {application/json: {schema: {$ref: "#/components/schemas/File"}}}}
        default: *error
  /api/compare/hosts:
    get:
      summary: Compare two hosts
      parameters:
        - {name: a, in: query, required: true, schema: {type: string}, description: The host of the old values.}
        - {name: b, in: query, required: true, schema: {type: string}, description: The host of the new values.}
        - &show {name: show, in: query, schema: {type: string, enum: [all]}, description: Unfolds the page for people. The API always has all changes.}
        - *q
        - *page
        - *limit
      responses:
        "200": {description: One page of differences., content: {application/json: {schema: {$ref: "#/components/schemas/HostComparison"}}}}
        default: *error
  /api/compare/all:
    get:
      summary: Show the values that differ between hosts
      parameters:
        - *q
        - {name: path, in: query, schema: {type: string}, description: Compare only this path and all below it.}
        - *node
        - *where
        - {name: like, in: query, schema: {type: string}, description: "One of `tables`. Without a selection, only similar hosts share a table."}
        - *merge
        - *page
        - *limit
      responses:
        "200": {description: One page of rows., content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: *error
  /api/compare/revisions:
    get:
      summary: Show what changes between two git revisions, and for which hosts
      parameters: [*from, *to, *show, *q, *page, *limit]
      responses:
        "200": {description: One page of changes., content: {application/json: {schema: {$ref: "#/components/schemas/RevisionComparison"}}}}
        default: *error
  /api/findings:
    get:
      summary: List the findings of `strata lint`
      parameters:
        - *q
        - {name: rule, in: query, schema: {type: string}, description: "A rule, such as `unused-key`."}
        - {name: severity, in: query, schema: &severity {type: string, enum: [error, warning, note]}}
        - {name: file, in: query, schema: {type: string}}
        - {name: key, in: query, schema: {type: string}}
        - *page
        - *limit
      responses:
        "200": {description: "One page of findings, errors first.", content: {application/json: {schema: {$ref: "#/components/schemas/Findings"}}}}
        default: *error
  /api/search:
    get:
      summary: Find keys, hosts and files by name, and values by their text
      parameters:
        - *q
        - {name: host, in: query, schema: {type: string}, description: Keys of this host lead to its values.}
        - {name: kind, in: query, schema: &kind {type: string, enum: [key, host, file, value, new-host]}}
        - *limit
      responses:
        "200": {description: The best matches of each kind., content: {application/json: {schema: {$ref: "#/components/schemas/Matches"}}}}
        default: *error
  /api/history/{key}:
    get:
      summary: Show who last changed the lines of a root key, in each file that sets it
      parameters:
        - *key
        - {name: host, in: query, schema: {type: string}, description: "Only the files of this host, highest first."}
        - *page
      responses:
        "200": {description: One page of places., content: {application/json: {schema: {$ref: "#/components/schemas/History"}}}}
        default: *error
  /api/v1/environments:
    get:
      summary: "HDM: list the environments"
      responses:
        "200":
          description: The environments.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/HdmEnvironment"}}}}
        default: *error
  /api/v1/nodes:
    get:
      summary: "HDM: list the hosts"
      responses:
        "200":
          description: All hosts.
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  required: [hostname, environment]
                  properties: {hostname: &string {type: string}, environment: {$ref: "#/components/schemas/HdmEnvironment"}}
        default: *error
  /api/v1/nodes/{host}/keys:
    get:
      summary: "HDM: list a host's keys"
      parameters: [*host]
      responses: &hdm_keys
        "200":
          description: The keys of the global layer and the environment.
          content: {application/json: {schema: {type: array, items: {type: object, required: [name], properties: {name: *string}}}}}
        default: *error
  /api/v1/nodes/{host}/keys/{key}:
    get:
      summary: "HDM: show a root key in each of a host's files"
      parameters: [*host, *key]
      responses: &hdm_values
        "200":
          description: The levels of the environment.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/HdmLevel"}}}}
        default: *error
  /api/v1/environments/{environment}/nodes/{host}/keys:
    get:
      summary: "HDM: list a host's keys, as if it were in an environment"
      parameters: [&environment {name: environment, in: path, required: true, schema: *string}, *host]
      responses: *hdm_keys
  /api/v1/environments/{environment}/nodes/{host}/keys/{key}:
    get:
      summary: "HDM: show a root key, as if the host were in an environment"
      parameters: [*environment, *host, *key]
      responses: *hdm_values

components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: "The token of `--token-file`."}
    basic: {type: http, scheme: basic, description: "Any user name, with the token as the password."}
  parameters:
    host: {name: host, in: path, required: true, schema: *string}
    key: {name: key, in: path, required: true, schema: *string, description: A root key. Dots dig into its value.}
    q: {name: q, in: query, schema: *string, description: "Words that a name must contain, in any order and letter case."}
    node: {name: node, in: query, schema: *string, description: "Host names or globs, separated by spaces."}
    where: {name: where, in: query, schema: *string, description: "An Expr condition over `facts`, `trusted`, `name` and `environment`."}
    merge: {name: merge, in: query, schema: {type: string, enum: [first, unique, hash, deep, own]}, description: "Overrides the merge of the code, and `lookup_options`. `own` takes the latter."}
    from: {name: from, in: query, schema: *string, description: "The old git revision; by default `HEAD`."}
    to: {name: to, in: query, schema: *string, description: The new git revision; by default the working tree.}
    page: {name: page, in: query, schema: {type: integer, minimum: 1, maximum: 1000000, default: 1}}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}, description: The items of one page.}
  responses:
    Error:
      description: >-
        400: an invalid request. 401: no token. 403: a wrong `Host` header. 404: an unknown name.
        500: a host of `/api/v1` has a broken file. 503: the server is busy, or cannot read the site.
      content:
        application/json:
          schema: {type: object, required: [error], properties: {error: {$ref: "#/components/schemas/Error"}}}
  schemas:
    Error: &error_schema
      type: object
      required: [code, message, help]
      properties:
        code: {type: string, description: "`strata explain CODE` describes it."}
        message: *string
        help: &optional_string {type: string, nullable: true}
        location: &optional_location
          type: object
          nullable: true
          required: [file, line]
          properties: &location {file: *string, line: &integer {type: integer}}
    Location: {type: object, required: [file, line], properties: *location}
    Locations: {type: array, items: {$ref: "#/components/schemas/Location"}}
    HostSet:
      type: object
      required: [count, first, all]
      properties:
        count: *integer
        first: &strings {type: array, items: *string}
        all: {type: string, description: The address that lists them all.}
    Site:
      type: object
      required: [id, version, has_facts, hosts, keys, files, environments, error]
      properties:
        id: {type: string, description: Tells sites apart.}
        version: {type: integer, description: Changes whenever an answer may have.}
        has_facts: {type: boolean, description: "If false, the site has no real hosts."}
        has_samples: {type: boolean, description: Whether the hosts are samples from the names in the repository.}
        hosts: *integer
        keys: *integer
        files: *integer
        environments: *strings
        error: &optional_error {<<: *error_schema, nullable: true}
        sites:
          type: array
          description: All sites of the repository.
          items: {type: object, required: [site, page], properties: {site: *string, page: *string}}
    Hosts:
      type: object
      required: [total, page, pages, hosts]
      properties:
        <<: &paging {total: {type: integer, description: The items on all pages.}, page: *integer, pages: *integer}
        hosts:
          type: array
          items:
            type: object
            required: [name]
            properties: &host_fields
              name: *string
              gone: {type: boolean, description: "Only a compared revision has the host. It then has no other field."}
              environment: *optional_string
              facts: {type: object, description: The variables that the hierarchy uses.}
    Result:
      type: object
      description: It has one of `value`, `missing`, `unknown` and `error`. With `unknown`, a `value` is only what the files say.
      required: [key, locations]
      properties:
        key: *string
        locations: &locations {$ref: "#/components/schemas/Locations"}
        <<: &state
          value: {description: Any JSON.}
          sensitive: {type: boolean, description: The value is or contains a secret.}
          missing: {type: boolean, description: No level has the key.}
          unknown: {type: boolean, description: "Strata cannot compute the value, or there are `variants`."}
          reasons: {type: array, items: {$ref: "#/components/schemas/Error"}, description: Why the value is unknown.}
          variants:
            type: array
            description: The values of an Ansible variable that differs by play or role.
            items: {type: object, required: [scopes, locations], additionalProperties: true, properties: {scopes: *strings, value: {}, locations: *locations}}
          error: {$ref: "#/components/schemas/Error"}
          depends_on: {type: array, items: *string, description: The unknowns that may give a host another result.}
    Host:
      type: object
      required: [name, environment, facts, total, page, pages, error, levels, keys]
      properties:
        <<: [*host_fields, *paging]
        error: *optional_error
        levels:
          type: array
          items:
            type: object
            required: [layer, name, function, files]
            properties:
              layer: &layer {type: string, description: "`global`, `environment` or `module NAME`."}
              name: *string
              function: *string
              files:
                type: array
                items: {type: object, required: [path, exists, keys], properties: {path: *string, exists: {type: boolean}, keys: *integer}}
        keys: {type: array, items: {$ref: "#/components/schemas/Result"}}
    Catalog:
      type: object
      description: The lists are as in `strata catalog --explain --format json`. They are empty if there is an `error`.
      required: [host, total, page, pages, error, classes, resources, gaps]
      properties:
        host: *string
        <<: *paging
        error: *optional_error
        classes: *strings
        resources:
          type: array
          items: {type: object, additionalProperties: true}
        files:
          type: array
          description: The files that Ansible writes.
          items: {type: object, required: [path, complete, lines], additionalProperties: true, properties: {path: *string}}
        gaps: {type: array, items: {type: object, required: [reason], additionalProperties: true, properties: {reason: *string}}}
    Answer:
      type: object
      required: [host, key, locations, leaves, parameter, calls, merge, levels, dropped, lookups, others]
      properties:
        host: *string
        key: *string
        <<: *state
        locations: *locations
        leaves:
          type: array
          items: {type: object, required: [path, location], properties: {path: *string, location: *optional_location}}
        parameter: &parameter
          type: object
          nullable: true
          required: [type, default, description, location]
          properties: {type: *optional_string, default: *optional_string, description: *optional_string, location: {$ref: "#/components/schemas/Location"}}
        calls:
          type: array
          description: The calls in Puppet code that read the key. One that is not `exact` computes a key, which may be this one.
          items:
            type: object
            required: [function, merge, exact, location]
            properties: {function: *string, merge: *optional_string, exact: {type: boolean}, location: {$ref: "#/components/schemas/Location"}}
        merge: {type: object, required: [strategy, location], properties: {strategy: *string, location: *optional_location}}
        levels:
          type: array
          description: Each file of each level, highest first.
          items:
            type: object
            required: [layer, name, place, outcome, location]
            properties:
              layer: *layer
              name: *string
              place: *optional_string
              outcome: {type: string, enum: [won, merged, shadowed, has-the-key, no-such-key, no-file, undefined-variable, unknown]}
              location: *optional_location
              written: {description: The value before interpolation.}
        dropped:
          type: array
          description: The parts that the merge dropped.
          items:
            type: object
            required: [path, reason, by, lost]
            properties:
              path: *string
              reason: {type: string, enum: [shadowed, replaced, ignored, knocked-out, removed]}
              by: *optional_location
              lost: *optional_location
        lookups:
          type: array
          description: The first 100 keys that tokens look up.
          items: {type: object, required: [key, location], properties: {key: *string, location: *optional_location, <<: *state}}
        others: {type: array, description: "The host's own result, and the five most common that are not errors.", items: {$ref: "#/components/schemas/Row"}}
    Row:
      type: object
      required: [locations, hosts]
      properties: {<<: *state, locations: *locations, hosts: &host_set {$ref: "#/components/schemas/HostSet"}}
    Values:
      type: object
      required: [key, parameter, hosts, total, page, pages, values]
      properties: {key: *string, parameter: *parameter, hosts: *integer, <<: *paging, values: {type: array, items: {$ref: "#/components/schemas/Row"}}}
    Table:
      type: object
      required: [compared, columns, tables, alone, failing, total, page, pages, rows]
      properties:
        compared: {type: integer, description: The number of values.}
        columns: {type: array, items: {type: array, items: *string}, description: The hosts that agree in all rows.}
        tables: {type: array, items: *string, description: The first host of each table.}
        alone: {type: array, items: *string, description: The hosts that are like no other.}
        failing: {type: array, items: *string, description: The hosts whose lookups all fail.}
        <<: *paging
        rows:
          type: array
          items:
            type: object
            required: [path, differs, values]
            properties:
              path: *string
              differs: {type: boolean}
              values:
                type: array
                items:
                  type: object
                  required: [locations, hosts]
                  properties: {<<: *state, inherited: {type: boolean}, locations: *locations, hosts: *host_set}
    History:
      type: object
      required: [key, total, page, pages, places]
      properties:
        key: *string
        <<: *paging
        places:
          type: array
          items:
            type: object
            required: [location, tracked, uncommitted, shallow, commits]
            properties:
              location: {$ref: "#/components/schemas/Location"}
              tracked: {type: boolean, description: Whether the repository has the file.}
              uncommitted: {type: boolean, description: Whether some lines differ from the last commit.}
              shallow: {type: boolean, description: Whether the oldest commit may stand for older ones that the clone lacks.}
              commits:
                type: array
                description: The commits that last changed a line of the key, newest first.
                items: {type: object, required: [id, author, date, subject], properties: {id: *string, author: *string, date: *string, subject: *string}}
    Keys:
      type: object
      required: [total, page, pages, keys]
      properties:
        <<: *paging
        keys: {type: array, items: {type: object, required: [key, files], properties: {key: *string, files: *integer}}}
    Files:
      type: object
      required: [total, page, pages, files]
      properties:
        <<: *paging
        files:
          type: array
          items:
            type: object
            required: [path, layer, level, keys, hosts]
            properties: {path: *string, layer: *layer, level: *string, keys: *integer, hosts: *integer}
    File:
      type: object
      description: A file of code has no `layer`, `level` and `hosts`.
      required: [path, errors, total, page, pages, keys, lines]
      properties:
        path: *string
        layer: *layer
        level: *string
        hosts: *host_set
        errors: &findings {type: array, items: {$ref: "#/components/schemas/Finding"}}
        <<: *paging
        keys:
          type: array
          items:
            type: object
            description: Each number but `line` counts hosts.
            required: [key, line, won, merged, shadowed, unknown, failed]
            properties:
              key: *string
              line: *integer
              won: *integer
              merged: *integer
              shadowed:
                type: array
                items: {type: object, required: [by, hosts], properties: {by: {$ref: "#/components/schemas/Location"}, hosts: *integer}}
              unknown: *integer
              failed: *integer
        lines: {type: array, items: {type: object, required: [number, text], properties: {number: *integer, text: *string}}}
    Change:
      type: object
      description: As in `strata diff --format json`.
      required: [key, path, change, old_locations, new_locations]
      properties:
        key: *string
        path: *string
        change: {type: string, enum: [added, removed, changed, member-added, member-removed, reordered, failed, recovered, still-failing]}
        old: {description: Any JSON.}
        new: {description: Any JSON.}
        old_error: {$ref: "#/components/schemas/Error"}
        new_error: {$ref: "#/components/schemas/Error"}
        old_locations: *locations
        new_locations: *locations
        sensitive: {type: boolean}
        per_host: {type: boolean}
        templates: {type: array, items: {type: string}, description: The templates that write the changed lines.}
        refreshes: {type: array, items: {type: string}, description: The services and commands that the change refreshes.}
        may_refresh: {type: array, items: {type: string}, description: "Those that it refreshes only on some hosts, or under a condition."}
        cause: {type: string, description: The changed key that makes a resource change.}
        reason: {type: string, description: Why the change of a resource is not certain.}
        certain: {type: boolean, description: "It is there, and false, if the change has `assumes`."}
        assumes: {type: array, items: {type: string}, description: What the change of a sample rests on.}
        excerpt: {type: boolean, description: "`old` and `new` have only the lines that differ."}
        hunks:
          type: array
          description: Those lines with their context.
          items: {type: object, required: [before, old, new, after], properties: {before: *strings, old: *strings, new: *strings, after: *strings}}
        scopes: {type: array, items: {type: string}, description: The plays and roles that have the change.}
        conditional: {type: boolean, description: Only a run can tell whether the task runs.}
        absent: {type: boolean, description: The resource ensures that something does not exist.}
        destroyed: {type: boolean}
        purged_by: *string
        undone_by_prune: {type: boolean}
        may_be_undone_by_prune: {type: boolean}
        moved_from: *string
        moved_to: *string
        imported: {type: boolean}
        forgotten: {type: boolean}
        site: &site {type: string, description: The site that it is in.}
        repeated: {type: boolean, description: The change of a file has the same lines.}
        assembled: {type: boolean, description: "The file is made of fragments, and is no resource of the catalog."}
    HostComparison:
      type: object
      required: [total, page, pages, verdict, headline, unknown, changes]
      properties:
        changes: &changes {type: array, items: {$ref: "#/components/schemas/Change"}}
        <<: &comparison
          <<: *paging
          verdict: {type: string, enum: [clear, incomplete, differs], description: "The status of `strata diff`: 0, 1 or 4."}
          headline: {type: string, description: The first line of the diff.}
          sites: &records {type: array, items: {type: object, additionalProperties: true}}
          unknown: *strings
          not_compared: *records
          remainders: *records
          unread: *strings
          not_read: *strings
          samples: {type: boolean}
          possible: *records
          hosts: *integer
          changed: {type: integer, description: "The hosts that change, whatever `q` is."}
          may_change: {type: integer, description: The further hosts that may change.}
    RevisionComparison:
      type: object
      description: The fields are as in `strata diff --format json`.
      required: [total, page, pages, verdict, headline, unknown, hosts, changed, groups]
      properties:
        <<: *comparison
        groups: &groups
          type: array
          items:
            type: object
            required: [hosts, changes]
            properties: {hosts: *host_set, certain: {type: boolean}, assumes: *strings, changes: *changes, site: *site}
        resources: *groups
        no_effect: *groups
    Finding:
      type: object
      description: A record of `strata lint --format json`, which has more fields.
      required: [code, severity, message, file, line, path, hint]
      additionalProperties: true
      properties:
        code: *string
        severity: *severity
        message: *string
        file: *optional_string
        line: {type: integer, nullable: true}
        path: *optional_string
        hint: *optional_string
    Findings: {type: object, required: [total, page, pages, findings], properties: {<<: *paging, findings: *findings}}
    Matches:
      type: object
      required: [matches]
      properties:
        matches:
          type: array
          items: &match
            type: object
            description: Only a match of the kind `value` has `key`, `path`, `location` and `value`. It lacks `value` if a key inside the value matches.
            required: [site, kind, name, host, page]
            properties:
              site: *string
              kind: *kind
              name: *string
              host: *optional_string
              page: *string
              key: *string
              path: *string
              location: {$ref: "#/components/schemas/Location"}
              value: {}
              readers: {type: integer, description: The hosts that read the file of a value.}
              hosts: {type: integer, description: The hosts that get the value.}
              undecided: {type: integer, description: The hosts for which that is unknown.}
        readers: {type: array, items: {type: object, additionalProperties: true}, description: "The code that reads a key, as in `strata search --format json`."}
        not_searched: {type: array, items: *string, description: The files and the other sites that cannot be read.}
        in_other_sites: {type: array, items: *match, description: "Only in a repository with several sites."}
    HdmEnvironment: {type: object, required: [name, in_use], properties: {name: *string, in_use: {type: boolean}}}
    HdmLevel:
      type: object
      required: [hierarchy_name, files]
      properties:
        hierarchy_name: *string
        files:
          type: array
          items:
            type: object
            required: [path, value]
            properties:
              path: {type: string, description: Relative to the level's data directory.}
              value: {type: string, nullable: true, description: "A string as it is written, and anything else as YAML."}
