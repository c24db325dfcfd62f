import { type MongodbServer, startMongodb } from '@ottla/connect-databases/testing'
import type { Dice } from './dice.ts'
import type { Side, System } from './route.ts'

const TABLES = ['t0', 't1'].map((name) => ({ name, columns: [] }))

export async function startMongodbSystem(): Promise<System> {
  const server = await startMongodb({ oplogMb: 200 })
  const { client, url, driver } = server
  const open = (database: string): Omit<Side, 'settings'> => ({
    drop: async () => void (await client.db(database).dropDatabase()),
    read: async ({ name }) => {
      const documents = await client.db(database).collection(name).find<Buffer>({}, { raw: true }).toArray()
      const idOf = (bytes: Buffer) => JSON.stringify(driver.BSON.deserialize(bytes)._id)
      return new Map(documents.map((bytes) => [idOf(bytes), { bson: JSON.stringify(bytes.toString('latin1')) }]))
    },
  })
  return {
    ...server,
    openTarget: async (database) => ({
      ...open(database),
      settings: {
        'connector.class': 'com.mongodb.kafka.connect.MongoSinkConnector',
        'connection.uri': url,
        'change.data.capture.handler': 'com.mongodb.kafka.connect.sink.cdc.debezium.mongodb.ChangeStreamHandler',
        database,
      },
    }),
    async openSource(name, dice) {
      const database = client.db(name)
      const workload = new DocumentWorkload(server, dice)
      const run = async (command: object, options = {}) => {
        const { writeErrors } = await database.command(command, options)
        if (writeErrors) throw new Error(writeErrors[0].errmsg)
      }
      for (const table of TABLES) {
        await run({ create: table.name, changeStreamPreAndPostImages: { enabled: true } })
        await run(workload.insert(table.name, 40))
      }
      return {
        ...open(name),
        tables: TABLES,
        settings: {
          'connector.class': 'io.debezium.connector.mongodb.MongoDbConnector',
          'mongodb.connection.string': url,
          'capture.mode': dice.pick(['change_streams_update_full', 'change_streams_update_full_with_pre_image']),
          'capture.mode.full.update.type': dice.pick(['lookup', 'post_image']),
          ...(dice.oneIn(2)
            ? { 'database.include.list': name }
            : { 'capture.scope': 'database', 'capture.target': name }),
        },
        async change() {
          for (const command of dice.several(6, () => workload.command())) await run(command)
          const [commands, isAborted] = [dice.several(4, () => workload.command()), dice.oneIn(3)]
          await client.withSession((session) =>
            session.withTransaction(async () => {
              for (const command of commands) await run(command, { session })
              if (isAborted) await session.abortTransaction()
            }),
          )
        },
        async mark(_id) {
          for (const table of TABLES) await run({ insert: table.name, documents: [{ _id }] })
        },
      }
    },
  }
}

class DocumentWorkload {
  readonly #driver: MongodbServer['driver']
  readonly #dice: Dice
  #lastId = 0

  constructor({ driver }: MongodbServer, dice: Dice) {
    this.#driver = driver
    this.#dice = dice
  }

  insert(collection: string, countMax: number): object {
    const createId = (n: number) =>
      this.#dice.pick<unknown>([
        n,
        BigInt(n),
        2n ** 60n + BigInt(n),
        n + 0.5,
        `é ${n}`,
        new Date(n),
        new this.#driver.ObjectId(this.#dice.hex(12)),
        { shop: 1n, n },
      ])
    return {
      insert: collection,
      documents: this.#dice.several(countMax, () => ({ _id: createId(++this.#lastId), ...this.#document() })),
    }
  }

  command(): object {
    const dice = this.#dice
    const { name } = dice.pick(TABLES)
    const q = { group: dice.below(6) }
    if (dice.oneIn(4)) return this.insert(name, 6)
    if (dice.oneIn(5)) return { delete: name, deletes: [{ q, limit: 0 }] }
    if (dice.oneIn(5)) return { update: name, updates: [{ q, u: this.#document() }] }
    const path = dice.pick(['a', 'b', 'nested.x', 'list.1'])
    const u = dice.pick<object>([
      { $set: { [path]: this.#value() } },
      { $unset: { [path]: 1 } },
      { $push: { list: { $each: [this.#value()] } } },
      { $rename: { a: 'b' } },
      [{ $set: { list: { $slice: ['$list', 2] } } }],
    ])
    return { update: name, updates: [{ q, u, multi: true }] }
  }

  #document(): object {
    return {
      group: this.#dice.below(6),
      a: this.#value(),
      nested: { x: this.#value() },
      list: this.#dice.several(5, () => this.#value()),
    }
  }

  #value(): unknown {
    const dice = this.#dice
    const { Binary, BSONRegExp, Code, Decimal128, Double, MinKey, ObjectId, Timestamp } = this.#driver
    if (dice.oneIn(8)) return dice.several(3, () => this.#value()).slice(1)
    if (dice.oneIn(8))
      return new Map(dice.several(4, () => [dice.pick(['z', '2024', '1', 'a.b', '__proto__', 'é']), this.#value()]))
    return dice.pick<unknown>([
      ...[
        null,
        true,
        -(2 ** 31),
        1n,
        2n ** 63n - 1n,
        '',
        'NaN "q" \\ \0 日本 😀',
        dice.hex(3000),
        new MinKey(),
        new Code('f()'),
      ],
      new Double(dice.pick([1, -0, 0.1, 1e21, Number.NaN, -Infinity])),
      new Decimal128(dice.pick(['1.500', '-0.00', '1E+6000', '1E-10', 'NaN', '9'.repeat(34)])),
      new Date(dice.pick([-1, 1_700_000_000_120, 253_402_300_800_000])),
      new Binary(Buffer.from(dice.hex(16), 'hex'), dice.pick([0, 2, 4, 0x80])),
      new ObjectId(dice.hex(12)),
      new BSONRegExp('^a"\\d', 'im'),
      new Timestamp({ t: 4_000_000_000, i: 7 }),
    ])
  }
}
