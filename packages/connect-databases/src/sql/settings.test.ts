import type { Properties, SinkPlugin, SourcePlugin, SourcePosition } from '@ottla/connect'
import { describe, expect, it } from 'vitest'
import { mongodbCdc } from '../cdc/mongodb/mongodb-cdc.ts'
import { FILTER_OVERRIDES } from '../cdc/mongodb/mongodb-settings.ts'
import { mysqlCdc } from '../cdc/mysql/binlog-cdc.ts'
import { FILE_HISTORY } from '../cdc/mysql/binlog-settings.ts'
import { postgresCdc } from '../cdc/postgres/postgres-cdc.ts'
import { debeziumSink } from '../jdbc/debezium-sink/debezium-sink.ts'
import { jdbcSink } from '../jdbc/sink/jdbc-sink.ts'
import { jdbcSource } from '../jdbc/source/jdbc-source.ts'
import { mongodbSink } from '../mongodb-sink/mongo-sink.ts'

const server = { 'database.hostname': '127.0.0.1', 'database.user': 'u', 'topic.prefix': 'db' }
const url = { 'connection.url': 'jdbc:sqlite:unused.db' }
const HISTORY = 'schema.history.internal'
const SINK = 'com.mongodb.kafka.connect.sink'
const RESELECT = 'post.processors=r r.type=io.debezium.processors.reselect.ReselectColumnsPostProcessor'
const BOOLEANS = 'converters=b b.type=io.debezium.connector.mysql.converters.TinyIntOneToBooleanConverter'
const required = new Map<SourcePlugin | SinkPlugin, Properties>([
  [postgresCdc, { ...server, 'database.dbname': 'shop' }],
  [
    mysqlCdc,
    {
      ...server,
      'database.server.id': '1',
      [`${HISTORY}.kafka.topic`]: 'h',
      [`${HISTORY}.kafka.bootstrap.servers`]: '127.0.0.1:1',
    },
  ],
  [mongodbCdc, { 'mongodb.connection.string': 'mongodb://127.0.0.1:1', 'topic.prefix': 'db' }],
  [mongodbSink, { 'connection.uri': 'mongodb://127.0.0.1:1', database: 'shop' }],
  [jdbcSink, url],
  [debeziumSink, url],
  [jdbcSource, { ...url, mode: 'bulk' }],
])

/** Each line has settings, and then the ones that are reported. A `!` marks a setting whose own value is invalid. */
const cases = new Map<SourcePlugin | SinkPlugin, string>([
  [
    postgresCdc,
    `table.include.list=a column.exclude.list=b skipped.operations=c,u,d,t signal.data.collection=a.b
    table.include.list=a table.exclude.list=b => table.exclude.list
    column.include.list=a column.exclude.list=b => column.exclude.list
    schema.include.list=a schema.exclude.list=b => schema.exclude.list
    message.prefix.include.list=a message.prefix.exclude.list=b => message.prefix.exclude.list
    table.include.list=a,( => !table.include.list
    topic.prefix=a/b => !topic.prefix
    topic.regex=( => !topic.regex
    topic.key.field.name= => !topic.key.field.name
    skipped.operations=c,x => !skipped.operations
    signal.enabled.channels=file,jmx => !signal.enabled.channels
    snapshot.mode=NO_DATA slot.stream.params=origin=none database.dbname=d publication.name=p topic.key.field.name=k database.hostname=h
    snapshot.mode=custom => !snapshot.mode
    slot.name=Upper => !slot.name
    slot.stream.params=a=b => !slot.stream.params
    database.hostname= => !database.hostname
    database.user= => !database.user
    database.dbname= => !database.dbname
    publication.name= => !publication.name
    replica.identity.autoset.values=a.b:full,a.c:NOTHING
    replica.identity.autoset.values=a.b:FULL,a.c:INDEX => !replica.identity.autoset.values
    replica.identity.autoset.values=(:FULL => !replica.identity.autoset.values
    message.key.columns=a.b:c,d;a.e:f
    message.key.columns=a.b => message.key.columns
    message.key.columns=a.b: => message.key.columns
    message.key.columns=(:) => message.key.columns
    message.key.columns=a.b:[ => message.key.columns
    signal.data.collection=a => signal.data.collection
    signal.data.collection=a.b.c => signal.data.collection
    snapshot.select.statement.overrides=a.b => snapshot.select.statement.overrides
    snapshot.select.statement.overrides=a.b snapshot.select.statement.overrides.a.b=SELECT
    topic.naming.strategy=io.debezium.schema.DefaultRegexTopicNamingStrategy => topic.regex topic.replacement
    topic.key.field.regex=a => topic.key.field.replacement
    topic.key.field.regex=a topic.key.field.replacement=b
    signal.enabled.channels=kafka => signal.kafka.bootstrap.servers
    notification.enabled.channels=sink => notification.sink.topic.name
    column.mask.with.3.chars=a column.mask.hash.SHA-512/224.with.salt.x=b column.mask.hash.SHA.with.salt.x=b
    column.mask.with.x.chars=a => column.mask.with.x.chars
    column.truncate.to.3.chars=a,( => column.truncate.to.3.chars
    column.mask.hash.CRC.with.salt.x=a => column.mask.hash.CRC.with.salt.x
    ${RESELECT} r.reselect.null.values=FALSE r.reselect.columns.include.list=a r.reselect.use.event.key=
    ${RESELECT} post.processors.r.type=Other => post.processors
    ${RESELECT} r.reselect.null.values=maybe => post.processors
    ${RESELECT} r.reselect.error.handling.mode=skip => post.processors
    ${RESELECT} r.reselect.columns.exclude.list=a,( => post.processors
    ${RESELECT} r.reselect.columns.include.list=a r.reselect.columns.exclude.list=b => post.processors`,
  ],
  [
    mysqlCdc,
    `gtid.source.includes=a database.hostname=h
    gtid.source.excludes=a
    gtid.source.includes=a gtid.source.excludes=b => gtid.source.excludes
    database.include.list=a database.exclude.list=b => database.exclude.list
    database.hostname= => !database.hostname
    database.user= => !database.user
    ${HISTORY}.kafka.topic= => ${HISTORY}.kafka.topic
    ${HISTORY}.kafka.bootstrap.servers= => ${HISTORY}.kafka.bootstrap.servers
    ${HISTORY}.kafka.topic=db => ${HISTORY}.kafka.topic
    ${HISTORY}.kafka.topic=db include.schema.changes=false
    ${HISTORY}=${FILE_HISTORY} => ${HISTORY}.file.filename
    converters=b => converters
    ${BOOLEANS} b.selector=a
    ${BOOLEANS} b.selector=a,( => converters`,
  ],
  [
    mongodbCdc,
    `field.exclude.list=a.b.c field.renames=a.b.c:d cursor.pipeline=[{}] signal.data.collection=a.b
    mongodb.connection.string=localhost => !mongodb.connection.string
    field.exclude.list=a.b.c,a.b => !field.exclude.list
    field.renames=a.b.c => !field.renames
    capture.start.op.time=now => !capture.start.op.time
    database.include.list=a,( collection.exclude.list=( => database.include.list collection.exclude.list
    database.exclude.list=( collection.include.list=( => database.exclude.list collection.include.list
    database.include.list=( filters.match.mode=literal
    collection.include.list=a collection.exclude.list=b => collection.exclude.list
    capture.scope=database capture.target=a.b => capture.target
    capture.scope=collection capture.target=a => capture.target
    capture.scope=database capture.target=a signal.data.collection=a.s
    capture.scope=database capture.target=a signal.data.collection=b.s => signal.data.collection
    capture.scope=collection capture.target=a.b signal.data.collection=a.b.s => signal.data.collection
    signal.data.collection=s => signal.data.collection
    cursor.pipeline={} => cursor.pipeline
    cursor.pipeline=[{},1] => cursor.pipeline
    cursor.pipeline=[ => cursor.pipeline
    cursor.oversize.handling.mode=skip => cursor.oversize.skip.threshold
    cursor.oversize.handling.mode=skip cursor.oversize.skip.threshold=1
    ${FILTER_OVERRIDES}=a.b => ${FILTER_OVERRIDES}
    ${FILTER_OVERRIDES}=a.b ${FILTER_OVERRIDES}.a.b={}`,
  ],
  [
    mongodbSink,
    `database=d
    database= => !database
    delete.on.null.values=true => delete.on.null.values
    delete.on.null.values=true document.id.strategy=${SINK}.processor.id.strategy.FullKeyStrategy
    delete.on.null.values=true change.data.capture.handler=${SINK}.cdc.debezium.rdbms.RdbmsHandler`,
  ],
  [
    jdbcSink,
    `date.timezone=DB_TIMEZONE pk.mode=kafka table.name.format=t
    date.timezone=DB_TIMEZONE db.timezone=Asia/Tokyo => date.timezone
    db.timezone=Asia/Tokyo pk.mode=kafka pk.fields=a,b,c
    db.timezone=Mars => !db.timezone
    table.name.format= => !table.name.format
    pk.mode=kafka pk.fields=a => pk.fields
    delete.enabled=true insert.mode=upsert => delete.enabled pk.mode
    delete.enabled=true insert.mode=upsert pk.mode=record_key pk.fields=a`,
  ],
  [
    debeziumSink,
    `field.include.list=a collection.name.format=\${topic}_\${source.table}
    field.exclude.list=a delete.enabled=true insert.mode=upsert primary.key.mode=record_key
    field.include.list=a field.exclude.list=b => field.exclude.list
    delete.enabled=true insert.mode=update => delete.enabled primary.key.mode
    connection.url=jdbc:oracle:x => connection.url
    collection.name.format= => !collection.name.format
    table.name.format= => !table.name.format
    table.name.format=\${key} => collection.name.format`,
  ],
  [
    jdbcSource,
    `table.include.list=a table.exclude.list=b mode=incrementing
    mode= connection.url=x => connection.url mode
    table.whitelist=a table.blacklist=b => table.blacklist
    table.blacklist=a table.exclude.list=b => table.exclude.list
    query=q table.whitelist=a => query topic.prefix
    query=q topic.prefix=t
    query=q topic.prefix=t mode=incrementing => incrementing.column.name
    query=q topic.prefix=t mode=incrementing incrementing.column.name=id
    topic.prefix=a/b => !topic.prefix
    mode=timestamp => timestamp.column.name
    mode=timestamp timestamp.columns.mapping=a:[b
    timestamp.columns.mapping=a:b,c => !timestamp.columns.mapping
    incrementing.column.mapping=(:b => !incrementing.column.mapping`,
  ],
])

/** The least and the greatest value of numeric settings. */
const ranges = new Map<SourcePlugin | SinkPlugin, string>([
  [
    postgresCdc,
    `database.port=1:65535 money.fraction.digits=0:18 slot.max.retries=0 slot.retry.delay.ms=0
    status.update.interval.ms=1 snapshot.fetch.size=0 snapshot.delay.ms=0 streaming.delay.ms=0 heartbeat.interval.ms=0
    signal.poll.interval.ms=1 incremental.snapshot.chunk.size=1 max.batch.size=1 errors.max.retries=-1
    retriable.restart.connector.wait.ms=0`,
  ],
  [
    mysqlCdc,
    'database.port=1:65535 database.server.id=1:4294967295 connect.timeout.ms=0 connect.keep.alive.interval.ms=1000',
  ],
  [mongodbCdc, 'max.batch.size=1 mongodb.socket.timeout.ms=0'],
  [mongodbSink, 'max.batch.size=0 missing.row.timeout.ms=-1'],
  [jdbcSink, 'batch.size=0 max.retries=0 retry.backoff.ms=0 connection.attempts=1 connection.backoff.ms=0'],
  [debeziumSink, 'batch.size=0 flush.max.retries=0 flush.retry.delay.ms=0'],
  [
    jdbcSource,
    'table.poll.interval.ms=1 poll.interval.ms=0 batch.max.rows=1 timestamp.initial=-1:8e15 timestamp.delay.interval.ms=-8e12:8e12',
  ],
])

describe.each([...required].map(([plugin, base]) => [plugin.className, plugin, base] as const))(
  '%s',
  (_name, plugin, base) => {
    it.each(cases.get(plugin)!.split(/\n */))('validates %s', async (line) => {
      const [given, reported] = line.split(' => ')
      const properties = { ...base, ...Object.fromEntries(given!.split(' ').map((pair) => pair.split(/=(.*)/))) }
      const problems = plugin.validate!(properties)
      if (reported?.startsWith('!')) await expect(problems).rejects.toThrow(reported.slice(1))
      else expect(Object.keys(await problems)).toEqual(reported?.split(' ') ?? [])
    })

    it.each(ranges.get(plugin)!.split(/\s+/))('has the range %s', async (range) => {
      const [name, ...limits] = range.split(/[=:]/)
      const validate = (value: number) => plugin.validate!({ ...base, [name!]: String(value) })
      for (const [index, limit] of limits.map(Number).entries()) {
        expect(await validate(limit)).toEqual({})
        await expect(validate(limit + (index === 0 ? -1 : 1))).rejects.toThrow(name)
      }
    })

    it('declares its secrets, names its task, and lets its offsets be reset', async () => {
      const secrets = Object.entries(plugin.config).filter(([name]) => /password$|connection\.(uri|string)/.test(name))
      expect(new Set(secrets.map(([, { type }]) => type))).toEqual(new Set(['PASSWORD']))
      expect(plugin.taskClassName).toMatch(/Task$/)
      expect(await plugin.alterOffsets!(base, [])).toBe(plugin !== postgresCdc)
      if (plugin.kind === 'sink') expect(await plugin.taskConfigs(base, 2)).toEqual([base, base])
      else expect(plugin.supportsExactlyOnce!(base)).toBe(plugin !== jdbcSource)
    })
  },
)

it.each<[SourcePlugin, SourcePosition, SourcePosition[], SourcePosition[]]>([
  [
    postgresCdc,
    { server: 'db' },
    [{ lsn: 0 }, { lsn: 2n ** 60n }],
    [{ lsn: -1 }, { lsn_commit: '1' }, { record_format: 'x' }],
  ],
  [
    mysqlCdc,
    { server: 'db' },
    [{ file: 'b.1', pos: 0 }],
    [{ pos: 4 }, { file: 'b.1' }, { file: 'b.1', pos: -1 }, { file: 'b.1', pos: 1.5 }],
  ],
  [
    mongodbCdc,
    { server_id: 'db' },
    [{ sec: 1 }, { resume_token: '820123456789ABCDEF' }],
    [{ sec: 0 }, { resume_token: 'x' }, { resume_token: 'BQAAAAA=' }],
  ],
  [jdbcSource, { table: 't' }, [{ incrementing: 2n ** 60n }], [{ incrementing: '1' }, { timestamp: 2n ** 60n }]],
  [jdbcSource, { query: 'query' }, [{ timestamp: 1 }], [{ timestamp_nanos: 0.5 }]],
])('checks the offsets that an operator sets: %#', async (plugin, partition, valid, invalid) => {
  const alter = (offset: SourcePosition | null, place = partition) =>
    plugin.alterOffsets!(required.get(plugin)!, [{ partition: place, offset }])
  for (const offset of valid) await alter(offset)
  for (const offset of invalid) await expect(alter(offset)).rejects.toThrow('offset')
  await alter(null, { other: 1 })
  await expect(alter(valid[0]!, { other: 1 })).rejects.toThrow('partition')
})
