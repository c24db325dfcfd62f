// biome-ignore-all lint/suspicious/noTemplateCurlyInString: The files have variables in this syntax.
import { expect, test } from 'vitest'
import { readDeclaration } from './read-declaration.ts'

function read(content: string | Buffer, variables: Record<string, string> = {}) {
  const disk = { readFile: async () => Buffer.from(content), list: () => Promise.reject(new Error('not a directory')) }
  return readDeclaration(disk, ['k.yaml'], variables)
}

const TOPICS =
  'topics:\n  orders:\n    partitions: 6\n    config: { retention.ms: 7d, flush.ms: 9223372036854775807 }\n'
const strimzi = (kind: string, spec: string) =>
  `apiVersion: kafka.strimzi.io/v1beta2\nkind: ${kind}\nmetadata: { name: shop-api }\nspec:\n${spec}\n---\n`

test.each([
  ['a byte order mark and CRLF', `\ufeff${TOPICS.replaceAll('\n', '\r\n')}`],
  ['UTF-16', Buffer.from(`\ufeff${TOPICS}`, 'utf16le')],
  ['several documents', `---\n# nothing\n---\n${TOPICS}---\nprefixes: [a]\n---\n`],
  [
    'JSON',
    '{\n\t"topics": {"orders": {"partitions": 6, "config": {"retention.ms": 6.048e+08, "flush.ms": 9223372036854775807}}}}',
  ],
  ['variables', `variables: { N: 1, NAME: orders }\n${TOPICS.replace('6', '${N}').replace('orders', '${NAME}')}`],
  ['a merge', `${TOPICS.replace('orders:', 'other: &base')}  orders: { <<: *base }\n`],
])('reads a file with %s', async (_name, content) => {
  const { topics } = await read(content, { N: '6' })
  expect(topics.get('orders')).toMatchObject({
    partitions: 6,
    config: { 'retention.ms': '604800000', 'flush.ms': '9223372036854775807' },
  })
})

test.each([
  ['topics:\n  a:\n    partitons: 3', 'k.yaml:3: unknown key partitons; did you mean partitions?'],
  ['topic: {}', 'k.yaml:1: unknown key topic; did you mean topics?'],
  ['topics:\n  a:\n    partitions: 0', 'k.yaml:3: topics.a.partitions: expected a positive integer'],
  ['topics:\n  a:\n  a:', 'k.yaml:3: the key a appears twice'],
  ['topics: {a: }\n---\ntopics: {a: }', 'k.yaml:3: a is already declared at k.yaml:1'],
  ['topics:\n  a:\n    partitions: ${N}', 'k.yaml:3: the variable N is not set'],
  ['topics:\n  a: { partitions: ${N} }', 'put quotes around a value with a variable'],
  ['topics:\n  a: { config: { retention.ms: 7 days } }', "k.yaml:2: retention.ms: '7 days' is not a duration"],
  ['users:\n  ann: { password: hunter2 }', 'k.yaml:2: a password must be a variable'],
  [
    'acls:\n  - { principal: ann, group: g, operations: write }',
    "k.yaml:2: 'write' is not a valid operation on a group",
  ],
  ['sql:\n  - DROP STREAM a;', 'k.yaml:2: this statement does not declare a resource'],
  [
    "sql:\n  - CREATE STREAM a WITH (KAFKA_TOPIC='a);",
    'k.yaml:2: a quote or a comment of this statement is not closed',
  ],
  ['topics:\n  a:\n    config:\n      retention.ms:', 'k.yaml:4: topics.a.config.retention.ms: a value is required'],
  ['# empty', 'there is no YAML or JSON document'],
  [strimzi('KafkaTopic', '  partitions: {{ .Values.n }}'), 'Helm template'],
  [strimzi('KafkaTopic', '  replica: 3'), 'k.yaml:5: unknown key replica; did you mean replicas?'],
])('rejects %j', async (content, message) => {
  await expect(read(content)).rejects.toThrow(message)
})

test('warns of a given variable that the files do not use', async () => {
  const content = 'variables: { REPLICAS: 1 }\ntopics:\n  a:\n    replicationFactor: ${REPLICAS}'
  expect((await read(content, { REPLICAS: '3' })).warnings).toEqual([])
  expect((await read(content, { REPLICA: '3' })).warnings).toEqual([
    'the files do not use the variable REPLICA; did you mean REPLICAS?',
  ])
})

test("keeps Connect's own placeholders, and remembers secrets", async () => {
  const config = "connector.class: A, table: '${topic}_$${X}', url: 'pg://a:${P}@${HOST}', password: '${Q}'"
  const declaration = await read(`connectors:\n  c: { config: { ${config} } }`, { P: 'p.1', Q: 'q+2', HOST: 'db' })
  expect(declaration.connectors.get('c')!.config).toMatchObject({
    table: '${topic}_${X}',
    url: 'pg://a:p.1@db',
    password: 'q+2',
  })
  expect(declaration.redact('pg://a:p.1@db q+2')).toBe('pg://a:${P}@db ${Q}')
})

test("converts Strimzi's resources, and reports what has no effect", async () => {
  const acls = '[{ resource: { type: group, name: shop, patternType: prefix }, operations: [Read, Write] }]'
  const declaration = await read(
    strimzi('KafkaTopic', '  topicName: Shop_Orders\n  replicas: 1\n  replicas: 3') +
      strimzi(
        'KafkaUser',
        `  authentication: { type: tls }\n  authorization: { type: simple, acls: ${acls} }\n  quotas: { producerByteRate: 1024 }`,
      ) +
      strimzi('KafkaConnector', '  class: A\n  tasksMax: 2\n  pause: true\n  autoRestart: { enabled: true }') +
      strimzi('Kafka', '  kafka: {}'),
  )
  expect(declaration.topics.get('Shop_Orders')!.replicationFactor).toBe(3)
  expect([...declaration.acls.values()]).toMatchObject([
    { acl: { principal: 'User:CN=shop-api', patternType: 'prefixed', operation: 'read' } },
  ])
  expect([...declaration.quotas.values()]).toMatchObject([
    { entity: { user: 'CN=shop-api' }, values: { producer_byte_rate: 1024 } },
  ])
  expect(declaration.connectors.get('shop-api')).toMatchObject({ state: 'paused', config: { 'tasks.max': '2' } })
  expect(declaration.warnings.join('\n')).toMatch(
    /replicas appears twice.*\n.*no certificate.*\n.*'Write'.*\n.*autoRestart.*\n.*the kind Kafka is skipped$/,
  )
})
