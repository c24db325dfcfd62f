// @module-tag end-to-end
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BrokerProcess, type BrokerProgram, freePorts, ottla, runProgram } from '@ottla/rig'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runOttla } from './documented.ts'

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'

const secured = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN} username="node" password="n" user_node="n" user_services="s";`,
  'group.initial.rebalance.delay.ms': '0',
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-companions-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

function withArguments(...more: string[]): BrokerProgram {
  const plain = ottla()
  return {
    ...plain,
    command(place) {
      const { file, args } = plain.command(place)
      return { file, args: [...args, ...more] }
    },
  }
}

const post = (url: string, body: object) =>
  fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) })

test('companion services of a SASL broker log in as the user in --with-config', async () => {
  const folder = newFolder()
  const login = join(folder, 'services.properties')
  writeFileSync(login, `sasl.mechanism=PLAIN\nsasl.jaas.config=${PLAIN} username="services" password="s";\n`)
  const [registry, connect, rest] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const programs = [`--with=schema-registry=${registry}`, `--with=connect=${connect}`, `--with=rest=${rest}`]
  const broker = await BrokerProcess.launch(withArguments(...programs, '--with-config', login), { settings: secured })
  onTestFinished(() => broker.dispose())
  await vi.waitFor(() => expect(broker.output).toContain('ready in'), 120_000)

  const registered = await post(`http://${registry}/subjects/lines-value/versions`, { schema: '"string"' })
  expect(await registered.json()).toMatchObject({ id: 1 })
  expect(broker.output).toContain('INSECURE: anyone who can reach this program')

  // The REST proxy uses its caller's credentials, not those in the config file, and finds the companion registry.
  expect((await fetch(`http://${rest}/topics`)).status).toBe(401)
  const produced = await fetch(`http://${rest}/topics/fresh`, {
    method: 'POST',
    headers: { authorization: `Basic ${btoa('services:s')}`, 'content-type': 'application/vnd.kafka.avro.v2+json' },
    body: JSON.stringify({ value_schema_id: 1, records: [{ value: 'text' }] }),
  })
  expect(await produced.json()).toMatchObject({ offsets: [{ offset: 0 }], value_schema_id: 1 })

  const config = { 'connector.class': 'FileStreamSource', topic: 'lines', file: join(folder, 'lines.txt') }
  writeFileSync(config.file, 'one\n')
  await vi.waitFor(
    async () => expect((await post(`http://${connect}/connectors`, { name: 'lines', config })).status).toBe(201),
    { timeout: 60_000, interval: 500 },
  )
  await vi.waitFor(async () => {
    const topics = await fetch(`http://${connect}/connectors/lines/topics`)
    expect(await topics.json()).toEqual({ lines: { topics: ['lines'] } })
  }, 60_000)
})

test('with --with-auth, callers of the registry and Connect log in as users of the broker, and their ACLs apply', async () => {
  const login = join(newFolder(), 'services.properties')
  const jaas = `${PLAIN} username="services" password="s";`
  writeFileSync(login, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${jaas}\n`)
  const [registry, connect, rest] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const programs = [`--with=schema-registry=${registry}`, `--with=connect=${connect}`, `--with=rest=${rest}`]
  const settings = {
    ...secured,
    'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN} username="node" password="n" user_node="n" user_services="s" user_shop="p:1" user_guest="g";`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:node;User:services;User:ANONYMOUS',
  }
  const broker = await BrokerProcess.launch(withArguments(...programs, '--with-config', login, '--with-auth'), {
    settings,
  })
  onTestFinished(() => broker.dispose())
  await vi.waitFor(() => expect(broker.output).toContain('ready in'), 120_000)
  expect(broker.output).not.toContain('INSECURE')
  const send = (user: string | undefined, url: string, body?: object, type = 'application/json') =>
    fetch(`http://${url}`, {
      method: body ? 'POST' : 'GET',
      headers: { ...(user && { authorization: `Basic ${btoa(user)}` }), ...(body && { 'content-type': type }) },
      body: body ? JSON.stringify(body) : null,
    })
  const statusOf = async (...request: Parameters<typeof send>) => (await send(...request)).status
  const { data } = (await (await send('node:n', `${rest}/v3/clusters`)).json()) as { data: [{ cluster_id: string }] }
  const cluster = `${rest}/v3/clusters/${data[0].cluster_id}`
  const configs = [{ name: 'confluent.value.schema.validation', value: 'true' }]
  expect(await statusOf('node:n', `${cluster}/topics`, { topic_name: 'orders', configs })).toBe(201)
  const rule = {
    resource_type: 'TOPIC',
    resource_name: 'orders',
    pattern_type: 'LITERAL',
    host: '*',
    permission: 'ALLOW',
  }
  expect(await statusOf('node:n', `${cluster}/acls`, { ...rule, principal: 'User:shop', operation: 'WRITE' })).toBe(201)

  for (const url of [`${registry}/subjects`, `${connect}/connectors`]) {
    for (const user of [undefined, 'shop:wrong', 'stranger:p', 'shop']) expect(await statusOf(user, url)).toBe(401)
  }
  const schema = { schema: '"string"' }
  expect(await statusOf('node:n', `${registry}/subjects/salaries-value/versions`, schema)).toBe(200)
  expect(await statusOf('shop:p:1', `${registry}/subjects/salaries-value/versions`, schema)).toBe(403)
  expect(await statusOf('shop:p:1', `${registry}/subjects/orders-key/versions`, schema)).toBe(200)

  // The proxy registers the schema as its caller, and the broker looks it up to validate the record.
  const record = { value_schema: '"long"', records: [{ value: 7 }] }
  const produced = await send('shop:p:1', `${rest}/topics/orders`, record, 'application/vnd.kafka.avro.v2+json')
  expect(await produced.json()).toMatchObject({ offsets: [{ offset: 0 }] })

  // The REST proxy must not reveal a schema that the registry would hide from the same caller.
  const salary = { type: 'record', name: 'Salary', fields: [{ name: 'bonus', type: 'int' }] }
  const hidden = await send('node:n', `${registry}/subjects/bonuses-value/versions`, { schema: JSON.stringify(salary) })
  const byId = { value_schema_id: ((await hidden.json()) as { id: number }).id, records: [{ value: {} }] }
  const rejected = await send('shop:p:1', `${rest}/topics/orders`, byId, 'application/vnd.kafka.avro.v2+json')
  expect(await rejected.json()).toMatchObject({ message: expect.stringContaining('not found') })
  const bySubject = { value: { subject: 'bonuses-value', data: {} } }
  const records = await send('shop:p:1', `${cluster}/topics/orders/records`, bySubject)
  expect(await records.text()).toContain("Subject 'bonuses-value' not found")
  expect(await (await send('shop:p:1', `${registry}/subjects`)).json()).toEqual(['orders-key', 'orders-value'])
  expect(await (await send('guest:g', `${registry}/subjects`)).json()).toEqual([])
  expect(await statusOf('guest:g', `${registry}/schemas/ids/1`)).toBe(404)

  expect(await statusOf(undefined, `${connect}/health`)).toBe(200)
  expect(await statusOf('shop:p:1', `${connect}/connectors`)).toBe(403)
  expect(await statusOf('shop:p:1', `${connect}/connectors`, { name: 'files', config: {} })).toBe(403)
  expect(await statusOf('node:n', `${connect}/connectors`)).toBe(200)
})

test('startup fails and names --with-config if a companion service has no credentials', async () => {
  const program = withArguments('--with', 'schema-registry=127.0.0.1:0')
  const place = { folder: newFolder(), ports: [0], settings: secured }
  await program.prepare(place)
  const { file, args } = program.command(place)
  const { stderr } = await runProgram(file, args)
  expect(stderr).toContain(
    '--with schema-registry has to log in, because the listener has SASL_PLAINTEXT; use --with-config',
  )
})

test('SIGTERM stops a broker whose companion services wait for a coordinator that cannot be created', async () => {
  const program = withArguments('--with', 'schema-registry=127.0.0.1:0', '--with', 'connect=127.0.0.1:0')
  const broker = await BrokerProcess.launch(program, { settings: { 'offsets.topic.replication.factor': '3' } })
  onTestFinished(() => broker.dispose())
  await vi.waitFor(() => expect(broker.output).toContain('offsets.topic.replication.factor=3'), 120_000)
  await broker.stop()
  expect(broker.output).toContain('stopping without waiting for a program that is still starting')
  expect(broker.output).not.toContain('ready in')
  expect(broker.output.match(/creating the topic of a coordinator failed/g)).toHaveLength(1)
})

test('companions that lack ACLs do not stop the broker, and start once they have them', async () => {
  const login = join(newFolder(), 'services.properties')
  const settings = ['sasl.mechanism=PLAIN', `sasl.jaas.config=${PLAIN} username="services" password="s";`]
  writeFileSync(login, [...settings, 'ksql.logging.processing.topic.auto.create=true'].join('\n'))
  const programs = ['schema-registry', 'sql'].map((name) => `--with=${name}=127.0.0.1:0`)
  const broker = await BrokerProcess.launch(withArguments(...programs, '--with-config', login), {
    settings: {
      ...secured,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:node;User:ANONYMOUS',
    },
  })
  onTestFinished(() => broker.dispose())
  const printed = (pattern: RegExp) => vi.waitFor(() => expect(broker.output).toMatch(pattern), 120_000)
  await printed(/schemas on +not yet.*\n.*sql on +not yet/)

  const admin = join(newFolder(), 'admin.properties')
  const jaas = `sasl.jaas.config=${PLAIN} username="node" password="n";`
  writeFileSync(admin, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n${jaas}\n`)
  const allow = (resources: string) =>
    runOttla([
      ...`acls allow services --operation all --prefixed ${resources}`.split(' '),
      '-b',
      broker.bootstrap,
      '--command-config',
      admin,
    ])
  await allow(
    '--topic _ --group _ --group schema-registry --transactional-id schema-registry- --transactional-id default_',
  )
  await printed(/cannot start yet.*default_ksql_processing_log|default_ksql_processing_log.*cannot start yet/)
  await allow('--topic default_ksql_processing_log')
  await printed(/(?=.*a companion has started).*sql/)
  await broker.stop()
})
