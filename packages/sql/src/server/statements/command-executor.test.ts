// @ts-nocheck
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

/** Returns a user who has all permissions except the denied ones, such as "read s". */
function createCaller({ client }, denied) {
  const describe = async (names) =>
    (await client.admin.topics.describe(names)).map((outcome) => ({
      ...outcome,
      authorizedOperations: ['read', 'write', 'delete'].filter(
        (operation) => !denied.includes(`${operation} ${outcome.topic}`),
      ),
    }))
  const replace = (target, name, value) =>
    new Proxy(target, { get: (_, key) => (key === name ? value : (target[key]?.bind?.(target) ?? target[key])) })
  return {
    client: replace(
      client,
      'admin',
      replace(client.admin, 'topics', replace(client.admin.topics, 'describe', describe)),
    ),
  }
}

// biome-ignore format: one request on each line
const denials = [
  ['CREATE STREAM b AS SELECT * FROM s;', 'read s'],
  ['CREATE STREAM b AS SELECT * FROM s;', 'write B'],
  ["SET 'late.records.topic.name'='u'; CREATE STREAM b AS SELECT * FROM s;", 'write u'],
  ['INSERT INTO u SELECT * FROM s;', 'write u'],
  ["INSERT INTO u VALUES ('a', 1);", 'write u'],
  ['PAUSE ALL;', 'read s'],
  ['TERMINATE ALL;', 'write A'],
  ['DROP STREAM a;', 'read s'],
  ['DROP STREAM u;', 'read u', 'write u'],
  ['DROP STREAM u DELETE TOPIC;', 'delete u'],
  ['ALTER STREAM s SWAP WITH u;', 'read u', 'write u'],
  ["CREATE STREAM v (n INT) WITH (KAFKA_TOPIC='u', FORMAT='JSON');", 'read u', 'write u'],
]

test('a command needs the permissions for every topic that it affects', { tags: 'slow' }, () =>
  SimulatedService.run(
    async (sql) => {
      await sql.execute(
        "CREATE STREAM a AS SELECT * FROM s; CREATE STREAM u (k STRING KEY, n INT) WITH (KAFKA_TOPIC='u', VALUE_FORMAT='JSON', PARTITIONS=1);",
      )
      for (const [text, ...denied] of denials)
        await expect(sql.service.runStatements({ text }, createCaller(sql, denied)), text).rejects.toThrow(
          `this user to ${denied[0].replace(' ', ' the topic ')}.`,
        )
      await expect(
        sql.service.terminate([], createCaller(sql, ['delete _confluent-ksql-default__command_topic'])),
      ).rejects.toMatchObject({ kind: 'deniedByKafka' })
    },
    {},
    { hasLogins: true },
  ),
)

test.each([
  ['write s', 'NOT EXISTS'],
  ['read s', ''],
])('a user who may not %s can declare a stream, but only a writer registers its schema', (denied, negation) =>
  SimulatedService.run(
    async (sql) => {
      await sql.service.runStatements(
        { text: "CREATE STREAM v (n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='AVRO');" },
        createCaller(sql, [denied]),
      )
      expect(await sql.execute(`ASSERT ${negation} SCHEMA SUBJECT 's-value';`)).toMatchObject({
        exists: negation === '',
      })
    },
    {},
    { hasLogins: true },
  ),
)
