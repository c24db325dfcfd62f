import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, succeeded } from '@ottla/client'
import { TestAuthority } from '@ottla/platform/testing'
import { BrokerProcess, ConsoleProcess, launchBrowser, ottla, SqlProcess } from '@ottla/rig'
import { SqlClient } from '@ottla/sql-client'
import { until } from './until.ts'

const PLAIN =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-secret"'
const OWN_LOGIN = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': `${PLAIN};` }
const STREAM = "(id BIGINT KEY, total DECIMAL(9, 2)) WITH (VALUE_FORMAT='JSON', PARTITIONS=1, KAFKA_TOPIC="
const DENIED = { errorCode: 40301 }

/** Checks that the Node client over TLS, and the console's SQL page, act with the ACLs of the user who has logged in. */
export async function checkLogins(say: (line: string) => void): Promise<void> {
  const broker = await BrokerProcess.launch(ottla(), {
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN} user_admin="admin-secret" user_ann="ann-secret";`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
      'group.initial.rebalance.delay.ms': '0',
    },
  })
  const writeFile = (name: string, text: string) => {
    writeFileSync(join(broker.folder, name), text)
    return join(broker.folder, name)
  }
  const stops: (() => Promise<void>)[] = [() => broker.dispose()]
  try {
    const client = await connect({ bootstrapServers: broker.bootstrap, ...OWN_LOGIN })
    stops.push(() => client.close())
    const acl = { principal: 'User:ann', permission: 'allow', resourceType: 'topic' } as const
    const grants = [
      { ...acl, resourceName: 'orders', operation: 'read' },
      { ...acl, resourceName: 'salaries', operation: 'describe' },
    ] as const
    succeeded(await client.admin.acls.create(grants))
    const authority = new TestAuthority()
    const { certificate, key } = authority.issue({ name: 'localhost', hosts: ['localhost', '127.0.0.1'] })
    const common = { ...OWN_LOGIN, 'bootstrap.servers': broker.bootstrap, 'state.dir': join(broker.folder, 'sql') }
    const secure = await SqlProcess.start({
      ...common,
      listeners: 'https://127.0.0.1:0',
      'tls.certificate': writeFile('sql.crt', certificate),
      'tls.key': writeFile('sql.key', key),
    })
    stops.push(() => secure.process.kill())
    await checkClient(secure.url, authority.certificate)
    say('the Node client logs in over TLS, and gets the ACLs of its user')
    await secure.process.stop()

    const plain = await SqlProcess.start(common)
    stops.push(() => plain.process.kill())
    const settings = writeFile('console.properties', 'security.protocol=SASL_PLAINTEXT\n')
    const served = await ConsoleProcess.start(broker.bootstrap, '--command-config', settings, '--sql', plain.url)
    stops.push(() => served.kill())
    await checkConsole(served.url)
    say("the console's SQL page applies the ACLs of the user who has signed in")
  } finally {
    for (const stop of stops.reverse()) await stop()
  }
}

async function checkClient(url: string, ca: string): Promise<void> {
  const as = (user: string, password = `${user}-secret`) =>
    new SqlClient({ url, tls: { ca }, basic: { user, password } })
  const [admin, ann] = [as('admin'), as('ann')]
  await assert.rejects(new SqlClient({ url }).execute('SHOW STREAMS;'), /certificate/)
  for (const stranger of [new SqlClient({ url, tls: { ca } }), as('ann', 'wrong')])
    await assert.rejects(stranger.execute('SHOW STREAMS;'), { errorCode: 40101 })
  await admin.execute(`
    CREATE STREAM orders ${STREAM}'orders'); CREATE STREAM salaries ${STREAM}'salaries');
    CREATE TABLE payroll AS SELECT id, SUM(total) AS total FROM salaries GROUP BY id;`)
  const order = { ID: 9007199254740993n, TOTAL: '12.50' }
  const pushed = await ann.stream('SELECT * FROM orders EMIT CHANGES LIMIT 1;')
  await admin.insert('orders', [order])
  await admin.insert('salaries', [{ ID: 1n, TOTAL: '7777.00' }])
  const rows: object[] = []
  for await (const row of pushed) rows.push({ ...row })
  assert.deepEqual(rows, [order])
  // The administrator's lookups leave a cached plan, which must not let other users past their ACLs.
  const lookup = 'SELECT * FROM payroll WHERE id = 1;'
  await until('the table has its row', async () => (await admin.query(lookup)).length === 1)
  await admin.query(lookup)
  for (const denied of [lookup, lookup, 'SELECT * FROM salaries;']) await assert.rejects(ann.query(denied), DENIED)
  await assert.rejects(new SqlClient({ url, tls: { ca } }).query(lookup), { errorCode: 40101 })
  await assert.rejects(ann.insert('orders', [order]), DENIED)
}

async function checkConsole(url: string): Promise<void> {
  const browser = await launchBrowser()
  try {
    const page = await browser.newPage()
    page.setDefaultTimeout(120_000)
    const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
    const signIn = async (user: string) => {
      await page.getByLabel('User').fill(user)
      await page.getByLabel('Password').fill(`${user}-secret`)
      await press('Sign in')
    }
    const run = async (text: string, expected: string | RegExp) => {
      await page.getByLabel('SQL statements').fill(text)
      await press('Run')
      await page.getByText(expected).first().waitFor()
    }
    await page.goto(`${url}/sql`)
    await signIn('ann')
    await run('SELECT * FROM orders;', '9007199254740993')
    await run('SELECT * FROM salaries;', /do not allow this user to read the topic salaries/)
    await run('INSERT INTO orders VALUES (2, 1.00);', /do not allow this user to write the topic orders/)
    await press('Sign out ann')
    await signIn('admin')
    await run('SELECT * FROM salaries;', '7777.00')
  } finally {
    await browser.close()
  }
}
