/** Requests that succeed for their owner, so that a test can vary each name in them. */

export interface TenantRequest {
  /** The service, the method and the route's pattern. */
  readonly route: string
  /** The path and the body. Each `TEAM` stands for the name of a team. */
  readonly content: readonly [path: string, body?: object | undefined]
  /** The user for whom it succeeds with the names of the team `hr`. */
  readonly owner: 'hr' | 'admin'
}

/** Routes that reject a generic request as invalid, and have no request here, with the reason. */
export const EXEMPT_ROUTES: Readonly<Record<string, string>> = {
  'connect POST /connectors/:name/tasks': 'Only workers can sign it.',
  'connect PUT /connectors/:name/fence': 'Only workers can sign it.',
  'console POST /api/sign-in': 'It names only the user.',
  'console GET /api/socket': 'It is a WebSocket.',
  'console POST /api/abort-hanging-transaction': "It needs a hanging transaction, and uses the user's own connection.",
  'console POST /api/reassign-partitions': "It needs a second broker, and uses the user's own connection.",
  'console POST /api/acknowledge-gap': "It needs a gap, and calls the services' routes for that.",
  'sql GET /is_valid_property/:name': 'It names only a setting.',
  'sql GET /ws/query': 'It is a WebSocket.',
  'sql POST /close-query': "It takes a random id that only the query's client knows.",
  'sql POST /ksql': 'The statements are listed one by one.',
}

const [topic, subject, connector] = ['TEAM.orders', 'TEAM.orders-value', 'TEAM.report']
const place = { topic, partition: 0 }

/** Each team has the topics `orders` and `ledger`, a subject and the stream `TEAM_in`. `report` is a sink's settings. */
export function listTenantRequests(clusterId: string, queryId: string, report: object): TenantRequest[] {
  const parameters: Record<string, string> = {
    cluster_id: clusterId,
    broker_id: '1',
    topic_name: topic,
    partition_id: '0',
    group_name: 'hr.readers',
    instance: 'one',
    id: 'orders',
    subject,
    version: '1',
  }
  const requestOf =
    (owner: TenantRequest['owner']) =>
    (route: string, body?: object, more: Record<string, string> = {}): TenantRequest => {
      const { query = '', ...given } = more
      const path = route
        .split(' ')[2]!
        .replace(/\/:(\w+)/g, (_, name) => `/${given[name] ?? parameters[name] ?? connector}`)
      return { route, owner, content: [path.replace('::', ':') + query, body] }
    }
  const [own, admin] = [requestOf('hr'), requestOf('admin')]
  const [cluster, instance] = ['/v3/clusters/:cluster_id', '/consumers/:group_name/instances/:instance']
  const settings = JSON.stringify(report)
  const acl = {
    resourceType: 'topic',
    resourceName: topic,
    patternType: 'literal',
    principal: 'User:guest',
    host: '*',
    operation: 'read',
    permission: 'allow',
  }
  const restAcl = {
    resource_type: 'TOPIC',
    resource_name: topic,
    pattern_type: 'LITERAL',
    principal: 'User:guest',
    host: '*',
    operation: 'READ',
    permission: 'ALLOW',
  }
  const guest = { user: 'guest', mechanism: 'SCRAM-SHA-512' }
  const configs = [{ name: 'retention.ms', value: '86400000' }]
  const brokerConfigs = { data: [{ name: 'log.cleaner.threads', value: '2' }] }
  const referring = { schema: '{"type":"array","items":"Order"}', references: [{ name: 'Order', subject, version: 1 }] }
  const association = {
    resourceName: topic,
    resourceNamespace: clusterId,
    resourceId: 'orders',
    associations: [{ opType: 'UPSERT', associationType: 'value', subject }],
  }
  const text = { format: 'text', text: 'a' }
  const always = { min: 0, max: Number.MAX_SAFE_INTEGER }
  return [
    own(
      'connect PUT /connector-plugins/:name/config/validate',
      { ...report, name: connector },
      { name: 'JdbcSinkConnector' },
    ),
    own('connect POST /connectors', { name: connector, config: report, initial_state: 'STOPPED' }),
    own('connect PUT /connectors/:name/config', report),
    own('connect PATCH /connectors/:name/config', { 'batch.size': '10' }),

    own('schema-registry POST /subjects/:subject/versions', referring, { subject: 'TEAM.lists-value' }),
    own('schema-registry POST /subjects/:subject', referring, { subject: 'TEAM.lists-value' }),
    own('schema-registry POST /compatibility/subjects/:subject/versions', referring, { subject: 'TEAM.lists-value' }),
    own('schema-registry POST /compatibility/subjects/:subject/versions/:version', referring, {
      subject: 'TEAM.lists-value',
    }),
    own('schema-registry PUT /config/:subject', { alias: subject }, { subject: 'TEAM.alias-value' }),
    own('schema-registry POST /associations', association),
    own('schema-registry PUT /associations', association),
    own('schema-registry PUT /associations/resources/:id', association),
    own('schema-registry POST /associations::batchMutate', { requests: [association] }),
    own(
      'schema-registry POST /associations::batchGet',
      { requests: [{ resourceName: topic }] },
      { query: '?includeSchemas=true' },
    ),

    own('rest POST /topics/:topic_name', { records: [{ value: 'YQ==' }] }),
    own('rest POST /topics/:topic_name/partitions/:partition_id', { records: [{ value: 'YQ==' }] }),
    own(`rest POST ${cluster}/topics/:topic_name/records`, { value: { subject, data: { item: 'pen' } } }),
    own(`rest POST ${cluster}/topics/:topic_name/records::batch`, {
      entries: [{ id: 'a', value: { subject, data: { item: 'pen' } } }],
    }),
    own(`rest POST ${cluster}/topics`, { topic_name: 'TEAM.new' }),
    own(`rest POST ${cluster}/topics/:topic_name/configs::alter`, { data: configs }),
    own(`rest POST ${cluster}/topics/-/configs::alter`, { data: [{ topic_name: topic, configs }] }),
    admin(`rest POST ${cluster}/acls`, restAcl),
    admin(`rest POST ${cluster}/acls::batch`, { data: [restAcl] }),
    admin(`rest DELETE ${cluster}/acls`, undefined, { query: `?${new URLSearchParams(restAcl)}` }),
    admin(`rest POST ${cluster}/broker-configs::alter`, brokerConfigs),
    admin(`rest POST ${cluster}/brokers/:broker_id/configs::alter`, brokerConfigs),
    own('rest POST /consumers/:group_name', { name: 'two' }),
    own(`rest POST ${instance}/subscription`, { topics: [topic] }, { instance: 'two' }),
    own('rest POST /consumers/:group_name', { name: 'one' }, { group_name: 'TEAM.offsets' }),
    ...['assignments', 'positions/beginning', 'positions/end'].map((end) =>
      own(`rest POST ${instance}/${end}`, { partitions: [place] }, { group_name: 'hr.offsets' }),
    ),
    ...['positions', 'offsets'].map((end) =>
      own(`rest POST ${instance}/${end}`, { offsets: [{ ...place, offset: 0 }] }, { group_name: 'hr.offsets' }),
    ),

    own('console GET /api/chart', undefined, { query: `?of=topic&name=${topic}&seconds=60` }),
    own('console GET /api/permissions', undefined, { query: `?on=topic&name=${topic}` }),
    admin('console GET /api/reassignment-preview', undefined, { query: `?topic=${topic}&brokers=1` }),
    own('console GET /api/reset-preview', undefined, { query: '?id=TEAM.idle&to=earliest' }),
    own('console POST /api/reset-offsets', { id: 'TEAM.idle', offsets: [{ ...place, offset: 0 }] }),
    own('console POST /api/write-message', {
      topic,
      key: text,
      value: { format: 'schema', text: '{"item":"pen"}', schemaFrom: { partition: 0, offset: 0 } },
      headers: [],
    }),
    own('console POST /api/copy-message', { ...place, offset: 0, to: 'TEAM.ledger' }),
    own('console POST /api/import-messages', {
      topic,
      base64: btoa('item\npen\n'),
      format: 'csv',
      keepPartitions: false,
    }),
    own('console POST /api/replay-dead-letters', { topic: 'TEAM.ledger', ends: [1], sources: [null], to: topic }),
    own('console POST /api/register-schema', { subject: 'TEAM.ledger-key', schemaType: 'AVRO', ...referring }),
    own('console POST /api/set-compatibility', { subject, level: 'FULL' }),
    own('console POST /api/run-sql', { text: "INSERT INTO TEAM_in VALUES ('pen');" }),
    admin('console POST /api/check-connector', { name: connector, settings }),
    admin('console POST /api/edit-connector', { name: connector, settings }),
    admin('console POST /api/change-connector', { name: connector, action: 'delete' }),
    admin('console POST /api/create-connector', { name: connector, settings }),
    admin('console POST /api/create-table', { topic: 'TEAM.ledger', name: 'first' }),
    ...['create-acl', 'delete-acl'].map((name) => admin(`console POST /api/${name}`, acl)),
    admin('console POST /api/grant-access', { preset: 'producer', principal: 'User:guest', topics: [topic] }),
    admin('console POST /api/set-password', { ...guest, password: 'guest-secret' }),
    admin('console POST /api/delete-password', guest),
    admin('console POST /api/set-quota', { entity: { user: 'guest' }, quota: 'producer_byte_rate', value: 1e9 }),

    admin('sql POST /internal/v1/table-rows', {
      table: queryId,
      partitions: [0],
      windowStart: always,
      windowEnd: always,
    }),
    own('sql POST /inserts-stream', { target: 'TEAM_in' }),
    admin('tables POST /tables', { topic: 'TEAM.ledger', name: 'second' }),
    admin('tables POST /tables/:name/retry', {}, { name: 'default.sales' }),
    own(`rest PATCH ${cluster}/topics/:topic_name`, { partitions_count: 2 }),
  ]
}
