import { deepStrictEqual } from 'node:assert'
import { type Client, succeeded } from '@ottla/client'
import type { SqlProcess } from '@ottla/rig'
import { listNames } from './list-names.ts'
import { until } from './until.ts'

const CLASSIC_EXAMPLE = `
  CREATE STREAM pageviews (viewtime BIGINT, userid VARCHAR, pageid VARCHAR)
    WITH (KAFKA_TOPIC='pageviews', VALUE_FORMAT='JSON');
  CREATE TABLE users (registertime BIGINT, gender VARCHAR, regionid VARCHAR, userid VARCHAR)
    WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON', KEY='userid');
  CREATE STREAM pageviews_female AS
    SELECT users.userid AS userid, pageid, regionid, gender
    FROM pageviews LEFT JOIN users ON pageviews.userid = users.userid
    WHERE gender = 'FEMALE';`

const USERS = [
  { userid: 'User_1', gender: 'FEMALE', regionid: 'Region_1' },
  { userid: 'User_2', gender: 'MALE', regionid: 'Region_1' },
  { userid: 'User_3', gender: 'FEMALE', regionid: 'Region_2' },
]
/** The user of each page view. `User_4` is not in the table. */
const VIEWERS = ['User_1', 'User_2', 'User_3', 'User_4', 'User_1']
const FEMALE_VIEWS = [
  ['User_1', 'Page_0', 'Region_1', 'FEMALE'],
  ['User_1', 'Page_4', 'Region_1', 'FEMALE'],
  ['User_3', 'Page_2', 'Region_2', 'FEMALE'],
]

/** Runs ksqlDB's classic example and each kind of query on two healthy servers, and then drops everything again. */
export async function checkFeatures(
  client: Client,
  [first, second]: readonly [SqlProcess, SqlProcess],
  say: (line: string) => void,
): Promise<void> {
  const expectRows = (server: SqlProcess, sql: string, rows: readonly unknown[][]) =>
    until(`${sql} has the expected rows`, async () => {
      const found = await server.query(sql)
      deepStrictEqual(sql.includes('ORDER BY') ? found : found.sort(), rows)
      return true
    })
  succeeded(await client.admin.topics.create(['pageviews', 'users'].map((name) => ({ name, partitions: 2 }))))
  const startMs = Date.now()
  await client.produce(
    'users',
    USERS.map((user) => ({
      key: user.userid,
      value: JSON.stringify({ registertime: 1, ...user }),
      timestampMs: startMs,
    })),
  )
  await first.execute(CLASSIC_EXAMPLE)
  await second.execute(
    'CREATE TABLE region_views AS SELECT regionid, COUNT(*) AS n FROM pageviews_female GROUP BY regionid;',
  )
  await client.produce(
    'pageviews',
    VIEWERS.map((userid, index) => ({
      value: JSON.stringify({ viewtime: index, userid, pageid: `Page_${index}` }),
      timestampMs: startMs + 1 + index,
    })),
  )
  await expectRows(second, 'SELECT * FROM pageviews_female;', FEMALE_VIEWS)
  say('the classic example has the expected rows')

  for (const server of [first, second]) {
    await expectRows(server, "SELECT n FROM region_views WHERE regionid = 'Region_1';", [[2]])
    await expectRows(server, 'SELECT * FROM region_views;', [
      ['Region_1', 2],
      ['Region_2', 1],
    ])
  }
  const finite = `SELECT userid, COUNT(*) AS n FROM pageviews WHERE ROWTIME > ${startMs + 1} AND userid < 'User_3' GROUP BY userid ORDER BY userid DESC;`
  await expectRows(first, finite, [
    ['User_2', 1],
    ['User_1', 1],
  ])
  say('pull queries on both servers and a finite query have the expected rows')

  const earliest = "SET 'auto.offset.reset' = 'earliest';"
  await expectRows(first, `${earliest} SELECT * FROM pageviews_female EMIT CHANGES LIMIT 3;`, FEMALE_VIEWS)
  const counting =
    "SELECT userid, COUNT(*) FROM pageviews WHERE userid = 'User_2' GROUP BY userid EMIT CHANGES LIMIT 1;"
  await expectRows(second, `${earliest} ${counting}`, [['User_2', 1]])
  say('push queries with and without state have the expected rows')

  await first.execute(`
    DROP TABLE region_views DELETE TOPIC; DROP STREAM pageviews_female DELETE TOPIC;
    DROP STREAM pageviews DELETE TOPIC; DROP TABLE users DELETE TOPIC;`)
  await until('the dropped sources and their queries have left nothing behind', async () => {
    deepStrictEqual(await listNames(client, /views|users/i), [])
    return true
  })
  say('DROP ... DELETE TOPIC has left no topic or group')
}
