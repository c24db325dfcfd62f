import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { type DiskBroker, listenerSettings, plainSettings, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { createLogger } from '@ottla/platform/node'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { main } from '../../main.ts'
import { captured } from '../../testing/run-ottla.ts'

const folder = temporaryDirectory(afterAll)
let disk: DiskBroker

function fileWith(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

const adminFile = fileWith(
  'admin.properties',
  `security.protocol=SASL_PLAINTEXT
sasl.mechanism=PLAIN
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-secret";`,
)

beforeAll(async () => {
  const settings = {
    ...listenerSettings({ MAIN: 'SASL_PLAINTEXT', CONTROLLER: 'SASL_PLAINTEXT' }),
    ...plainSettings('MAIN', ['admin', 'ann', 'bo']),
    ...plainSettings('CONTROLLER', ['admin']),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
    'delegation.token.secret.key': 'key of the test',
    'connection.failed.authentication.delay.ms': '0',
    'group.initial.rebalance.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
  }
  disk = await startDiskBroker({ settings, release: '4.3', logger: createLogger({ level: 'silent' }) })
  await run('topics create orders')
})

afterAll(() => disk.stop())

/** Returns the command's stdout, or its exit code and both streams if it fails. */
async function run(line: string, where = ['--bootstrap-server', disk.bootstrap]): Promise<string> {
  const words = line.split(' ')
  const args = [...words.slice(0, 2), ...where, '--command-config', adminFile, ...words.slice(2)]
  const { out, err, code } = await captured(() => main(args))
  return code === 0 ? out : `${code} ${out}${err}`
}

function runAs(user: string, line: string) {
  const file = fileWith('user.properties', readFileSync(adminFile, 'utf8').replaceAll('admin', user))
  return captured(() => main([...line.split(' '), '-b', disk.bootstrap, '--command-config', file]))
}

async function logIn(username: string, password = `${username}-secret`, more = {}) {
  const sasl = { mechanism: 'PLAIN', username, password, ...more } as const
  const client = await connect({ bootstrapServers: disk.bootstrap, securityProtocol: 'SASL_PLAINTEXT', sasl })
  onTestFinished(() => client.close())
  return client
}

it('adds and removes the ACLs that a producer and a consumer need', async () => {
  const write = async () => (await logIn('ann')).produce('orders', [{ value: 'tea' }])
  await expect(write()).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
  await run('acls producer ann --topic orders')
  await write()
  await run('acls consumer User:bo --topic ord --group bill --prefixed')
  const consumer = (await logIn('bo')).consumer({ groupId: 'billing', topics: ['orders'], autoOffsetReset: 'earliest' })
  for await (const record of consumer) {
    expect(record.offset).toBe(0)
    break
  }
  expect(await run('acls producer ann --topic orders --remove')).toContain('removed: allow User:ann from * WRITE on')
  await expect(write()).rejects.toThrow()
})

describe('a topic that the user may not describe', () => {
  const reading = { autoOffsetReset: 'earliest', allowAutoCreateTopics: false } as const
  const assigned = async (client: Client, topic: string) => {
    const consumer = client.consumer(reading)
    await consumer.assign([{ topic, partition: 0 }])
    await consumer.seek({ topic, partition: 0 }, 0)
    return consumer
  }
  const kinds = {
    classic: (client: Client, topics: string) => client.consumer({ ...reading, topics, groupId: topics }),
    modern: (client: Client, topics: string) =>
      client.consumer({ ...reading, topics, groupId: topics, groupProtocol: 'consumer' }),
    lone: (client: Client, topics: string) => client.consumer({ topics, autoOffsetReset: 'earliest' }),
    assigned,
    share: (client: Client, topics: string) => client.shareConsumer({ topics, groupId: topics }),
  }

  beforeAll(() => run('acls allow bo --operation read --group hidden --prefixed'))

  it.each(Object.entries(kinds))('fails the %s consumer until permission is granted', async (kind, create) => {
    const topic = `hidden-${kind}`
    await (await logIn('admin')).produce(topic, [{ value: 'v' }])
    if (kind === 'share') await run(`groups reset-offsets ${topic} --share --topic ${topic} --to-earliest --execute`)
    const consumer = await create(await logIn('bo'), topic)
    const poll = (): Promise<unknown> => consumer.poll({ timeoutMs: 120_000 })
    const rejection = { errorName: 'TOPIC_AUTHORIZATION_FAILED', message: expect.stringContaining(`topic ${topic}: `) }
    await expect(poll()).rejects.toMatchObject(rejection)
    await expect(poll()).rejects.toMatchObject(rejection)
    await run(`acls allow bo --operation read --topic ${topic}`)
    expect(await vi.waitFor(poll, 120_000)).toMatchObject([{ offset: 0 }])
  })

  it.each([{}, { groupId: 'hidden-a' }, { groupId: 'hidden-b', groupProtocol: 'consumer' }] as const)(
    'finds the start offsets again if they were denied after the assignment: %o',
    async (group) => {
      await (await logIn('admin')).produce('revoked', [{ value: 'v' }])
      const grant = 'acls allow bo --operation read --topic revoked'
      await run(grant)
      let revoking: Promise<string> | undefined
      const onAssigned = async (partitions: readonly unknown[]) => {
        if (partitions.length > 0) revoking ??= run(`${grant} --remove`)
        await revoking
      }
      const consumer = (await logIn('bo')).consumer({ ...reading, ...group, topics: 'revoked', onAssigned })
      const poll = () => consumer.poll({ timeoutMs: 20_000 })
      await expect(poll()).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
      await run(grant)
      expect((await vi.waitFor(poll, 120_000))[0]).toMatchObject({ offset: 0 })
    },
  )

  it('lets a group member continue with other topics', async () => {
    const admin = await logIn('admin')
    for (const topic of ['open-first', 'open-next']) await admin.produce(topic, [{ value: 'v' }])
    await run('acls allow bo --operation read --topic open- --prefixed')
    const consumer = kinds.classic(await logIn('bo'), 'hidden-switch')
    const poll = (): Promise<unknown> => consumer.poll({ timeoutMs: 60_000 })
    consumer.subscribe('open-first')
    expect(await poll()).toMatchObject([{ topic: 'open-first' }])
    consumer.subscribe(['open-first', 'secrets'])
    await expect(poll()).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
    await vi.waitFor(async () => {
      expect(JSON.stringify(await admin.admin.groups.describe('hidden-switch'))).toMatch(/stable/i)
    }, 60_000)
    consumer.subscribe('open-next')
    expect(await vi.waitFor(poll, 60_000)).toMatchObject([{ topic: 'open-next' }])
  })

  it('does not fail a waiting consumer when its client is denied topic creation', async () => {
    await run('acls allow bo --operation read --topic awaited')
    const client = await logIn('bo')
    const polled = client.consumer({ ...reading, topics: 'awaited' }).poll({ timeoutMs: 120_000 })
    const rejected = await client.cluster.refresh({ topics: ['awaited'], allowAutoTopicCreation: true })
    expect(rejected.errors.get('awaited')?.errorName).toBe('TOPIC_AUTHORIZATION_FAILED')
    await (await logIn('admin')).produce('awaited', [{ value: 'v' }])
    expect(await polled).toMatchObject([{ offset: 0 }])
  })

  it.each(['--exit-at-end', '--group hidden', '--share-group hidden-workers'])('fails consume %s', async (flags) => {
    const login = readFileSync(adminFile, 'utf8').replaceAll('admin', 'bo')
    const output = await run(`consume secrets ${flags} --command-config ${fileWith('bo.properties', login)}`)
    expect(output).toMatch(/^1 ottla: TOPIC_AUTHORIZATION_FAILED: secrets: /)
  })
})

it('explains each decision with the ACL that causes it', async () => {
  await run('acls allow * --operation read --topic logs')
  await run('acls deny cleo --operation all --topic lo --prefixed --host ::1')
  const why = async (line: string) =>
    JSON.parse(await run(`acls why ${line} -o json`)).map(
      (row: Record<string, string>) => `${row.principal} ${row.host} ${row.decision}: ${row.because}`,
    )
  const byWildcard = 'allowed: allow User:* from * READ on TOPIC LITERAL logs'
  expect(await why('--topic logs --operation describe')).toEqual([
    'User:admin * allowed: super.users',
    `User:cleo * ${byWildcard}`,
    'User:cleo 0:0:0:0:0:0:0:1 denied: deny User:cleo from 0:0:0:0:0:0:0:1 ALL on TOPIC PREFIXED lo',
    `others * ${byWildcard}`,
  ])
  expect(await why('dan --topic logs --operation write')).toEqual(['User:dan * denied: no rule allows it'])
  expect(await run('acls remove cleo --dry-run')).toMatch(/^would remove: deny User:cleo[^\n]*\n$/)
  expect(JSON.parse(await run('acls list --topic logs -o json'))).toHaveLength(2)
})

it('prints the output of kafka-acls, also through a controller that requires authentication', async () => {
  const pattern = '`ResourcePattern(resourceType=GROUP, name=desk, patternType=LITERAL)`'
  const entry = '\t(principal=User:eva, host=*, operation=READ, permissionType=ALLOW)\n\n'
  const controller = ['--bootstrap-controller', `127.0.0.1:${disk.broker.controllerListeners[0]!.port}`]
  expect(await run('kafka-acls --add --allow-principal User:eva --operation Read --group desk')).toBe(
    `Adding ACLs for resource ${pattern}: \n ${entry}`,
  )
  expect(await run('kafka-acls --list --group desk', controller)).toBe(
    `Current ACLs for resource ${pattern}:\n${entry}`,
  )
  await run('kafka-acls --remove --group desk --force')
  expect(await run('kafka-acls --list --group desk')).toBe('')
})

it('sets the password of a user for both mechanisms, and deletes it', async () => {
  const old = (await run('users set fay --generate')).trim()
  await logIn('fay', old, { mechanism: 'SCRAM-SHA-256' })
  await run(`users set fay --password-file ${fileWith('password', Buffer.from('\ufeffgrüße\r\n', 'utf16le'))}`)
  await logIn('fay', 'grüße', { mechanism: 'SCRAM-SHA-512' })
  await expect(logIn('fay', old, { mechanism: 'SCRAM-SHA-256' })).rejects.toThrow('invalid credentials')
  expect(await run('users list')).toMatch(/\nfay +SCRAM-SHA-256 +4096\nfay +SCRAM-SHA-512 +4096\n$/)
  await run('users delete fay')
  await expect(logIn('fay', 'grüße', { mechanism: 'SCRAM-SHA-512' })).rejects.toThrow('invalid credentials')
})

it('creates a token that authenticates, lists it without its HMAC, and expires it by id', async () => {
  const { id, hmac } = JSON.parse(await run('tokens create --renewer bo -o json'))
  const byToken = () => logIn(id, hmac, { mechanism: 'SCRAM-SHA-256', isToken: true })
  await byToken()
  const listed = await run('tokens list -o json')
  expect([listed.includes(id), listed.includes(hmac)]).toEqual([true, false])
  expect(await run('kafka-delegation-tokens --describe')).toContain(
    `\n\n${id} ${hmac} User:admin      User:admin      [User:bo] `,
  )
  await run(`tokens expire -- ${id}`)
  await expect(byToken()).rejects.toThrow('invalid credentials')
})

it('warns that the token of a deleted user stays valid', async () => {
  await run('users set gus --generate')
  const { id } = JSON.parse(await run('tokens create --owner gus -o json'))
  expect(await runAs('admin', 'users delete gus')).toMatchObject({
    code: 0,
    err: expect.stringContaining(`token ${id} can still log in as User:gus`),
  })
})

it('resets a Streams application completely with its preset, and not at all without Delete on its group', async () => {
  const { admin } = await logIn('admin')
  const changelogs = ['shop-eu-sums-changelog', 'shop-sums-changelog']
  const list = async () => (await admin.topics.list()).map(({ name }) => name).filter((name) => /^shop-/.test(name))
  await admin.topics.create(changelogs.map((name) => ({ name })))
  for (const id of ['shop', 'shop-eu']) await admin.groups.commit(id, [{ topic: 'orders', partition: 0, offset: 1 }])
  await run('acls consumer bo --topic orders --group shop')
  expect((await runAs('bo', 'streams reset shop --dry-run')).err).toMatch(/leave old state.*another application/s)

  await run('acls allow bo --operation delete --topic shop- --prefixed')
  expect((await runAs('bo', 'streams reset shop --yes')).err).toContain('needs Delete on the group shop')
  expect((await list()).sort()).toEqual(changelogs)

  await run('acls allow bo --operation delete --group shop')
  expect((await runAs('bo', 'streams reset shop --yes')).err).toContain('may belong to an application shop-eu')
  expect((await list()).sort()).toEqual(changelogs)

  await run('acls streams bo --application-id shop --input-topic orders')
  const reset = await runAs('bo', 'streams reset shop --yes')
  expect(reset).toMatchObject({ code: 0, err: expect.not.stringContaining('warning') })
  await expect.poll(list, { timeout: 30_000 }).toEqual(['shop-eu-sums-changelog'])
  expect(await admin.groups.committed('shop')).toMatchObject([{ offset: 0 }])
})

it('resets an application without Describe on other groups if its topics can have no other owner', async () => {
  const { admin } = await logIn('admin')
  const names = [
    'till-KSTREAM-AGGREGATE-STATE-STORE-0000000001-changelog',
    'till-by-day-repartition',
    'till-sums-changelog',
  ]
  await admin.topics.create(names.map((name) => ({ name })))
  await admin.groups.commit('till', [{ topic: 'till-by-day-repartition', partition: 0, offset: 0 }])
  for (const resource of ['--group till', '--topic till- --prefixed'])
    await run(`acls allow bo --operation all ${resource}`)
  expect(JSON.parse((await runAs('bo', 'streams reset till --yes -o json')).out).deletedTopics).toEqual(names)
})

it.each([
  ['acls allow ann --operation write --group desk', /^2 .*not a valid operation on a group/],
  ['acls allow ann --operation read', /^2 .*name a resource/],
  ['acls allow user:ann --operation read --topic a', /^2 .*write the type as User/],
  ['acls deny ann --operation read --topic prod*', /^2 .*--prefixed/],
  ['acls deny ann --operation read --topic a --host 10.0.0.0/33', /^2 .*not a valid IP address/],
  ['acls deny ann --operation read --topic a --host 10.0.0.0/8', /^1 .*ranges need metadata.version 4.4-IV1/],
  ['acls deny ann --operation read --topic a --host ::/0 --dry-run', /^1 .*ranges need metadata.version 4.4-IV1/],
  ['acls remove', /^2 .*name a principal or a resource/],
  ['acls remove zoe', /^1 .*no rule matches/],
  ['users set gil --generate --iterations 10', /^2 .*not from 4096/],
  ['users delete zoe', /^1 .*RESOURCE_NOT_FOUND/],
  ['tokens renew abc', /^1 .*does not exist/],
])('rejects %s', async (line, expected) => {
  expect(await run(line)).toMatch(expected)
})

it('adds no ACL if the cluster would not enforce one of the ranges', async () => {
  expect(await run('acls deny half --operation read --topic a --host ::/0 --host 10.0.0.1')).toMatch(/^1 /)
  expect(await run('acls list half')).not.toContain('10.0.0.1')
})

it.each(['::1', 'db.example'])('removes an ACL that another tool has stored for the host %s', async (host) => {
  await run(`kafka-acls --add --deny-principal User:odd --operation read --topic a --deny-host ${host}`)
  expect(await run(`acls deny odd --operation read --topic a --host ${host} --remove`)).toMatch(/^removed: /)
})

/** Runs a command as if on a terminal where the user types `answer`. */
async function answering(answer: string, line: string): Promise<string> {
  const { isTTY } = process.stderr
  const input = Object.assign(Readable.from([`${answer}\n`]), { isTTY: true })
  const stdin = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never)
  process.stderr.isTTY = true
  try {
    return await run(line)
  } finally {
    process.stderr.isTTY = isTTY
    stdin.mockRestore()
  }
}

it('shows ACLs before removing them, and keeps them unless the user confirms', async () => {
  const rule = { principal: 'User:cy', resourceName: 'mail', operation: 'read', dryRun: false }
  const json = async (line: string) => JSON.parse(await run(`${line} -o json`))
  expect(await json('acls allow cy --operation read --topic mail')).toMatchObject([{ ...rule, action: 'add' }])
  expect(await json('acls remove cy --dry-run')).toMatchObject([{ ...rule, action: 'remove', dryRun: true }])
  expect(await answering('n', 'acls remove cy')).toMatch(
    /^1 allow User:cy .* mail\n.*remove 1 rule.*nothing was changed/s,
  )
  expect(await json('acls list cy')).toHaveLength(1)
  expect(await answering('y', 'acls remove cy')).toContain('removed: allow User:cy')
  expect(await json('acls list cy')).toEqual([])
})

it('asks before it deletes a user or expires a token', async () => {
  const { password } = JSON.parse(await run('users set dee --generate -o json'))
  const { id } = JSON.parse(await run('tokens create --owner dee -o json'))
  for (const line of ['users delete FLAGS dee', `tokens expire FLAGS -- ${id}`]) {
    expect(await answering('', line.replace('FLAGS ', ''))).toContain('nothing was changed')
    expect(JSON.parse(await run(line.replace('FLAGS', '--dry-run -o json')))).toMatchObject({ dryRun: true })
  }
  await logIn('dee', password, { mechanism: 'SCRAM-SHA-512' })
  expect(JSON.parse(await answering('n', `tokens expire --yes -o json -- ${id}`))).toMatchObject({ id })
  expect(await answering('n', 'users delete dee --yes -o ndjson')).toBe(
    '{"user":"dee","mechanism":"SCRAM-SHA-256"}\n{"user":"dee","mechanism":"SCRAM-SHA-512"}\n',
  )
})
