/** Opens change streams, and converts between their positions and Debezium's offsets. */
import { ConnectError, type SourcePosition } from '@ottla/connect'
import type { Document } from 'mongodb'
import { readBson } from '../../mongodb/bson.ts'
import { toDriverValue } from '../../mongodb/driver.ts'
import { parseExtendedJson } from '../../mongodb/json-parser.ts'
import { BatchCursor } from './batch-cursor.ts'
import { splitNamespace } from './collection-filter.ts'
import type { Deployment } from './deployment.ts'

const WAIT_MS = 250
/** Early releases of Debezium 2 stored only the token's `_data`. */
const HEX_TOKEN = /^82[\dA-F]{16,}$/

export function checkOffset({ resume_token: token, sec }: SourcePosition): void {
  try {
    if (
      typeof token !== 'string'
        ? Number(sec) > 0
        : HEX_TOKEN.test(token) || readBson(Buffer.from(token, 'base64')).has('_data')
    )
      return
  } catch (cause) {
    throw new ConnectError('the resume_token of the offset is not a BSON document in base64', { cause })
  }
  throw new ConnectError('the offset needs a resume_token, or a time as sec and ord')
}

export function encodeToken({ driver }: Deployment, token: object): string {
  return (driver.BSON.serialize(token) as Buffer).toString('base64')
}

/** Returns the offset from which a new connector streams. */
export async function findStartOffset(deployment: Deployment): Promise<SourcePosition> {
  const time = BigInt(deployment.settings['capture.start.op.time'])
  if (time > 0n) return { sec: Number(time >> 32n), ord: Number(BigInt.asUintN(32, time)) }
  const { database, collection, scope } = targetOf(deployment)
  const { cursor } = await database.command(
    { aggregate: collection ?? 1, pipeline: [{ $changeStream: scope }], cursor: { batchSize: 0 } },
    { useBigInt64: true },
  )
  await database.command({ killCursors: splitNamespace(cursor.ns).name, cursors: [cursor.id] })
  return { sec: -1, ord: -1, resume_token: encodeToken(deployment, cursor.postBatchResumeToken) }
}

export function openChangeStream(deployment: Deployment, offset: SourcePosition): BatchCursor {
  const { settings } = deployment
  const { database, collection, scope } = targetOf(deployment)
  const { 'capture.mode': mode, 'capture.mode.full.update.type': type } = settings
  const $changeStream = {
    ...scope,
    ...startOf(deployment, offset),
    ...(mode.includes('update_full') && { fullDocument: type === 'lookup' ? 'updateLookup' : 'whenAvailable' }),
    ...(mode.includes('pre_image') && { fullDocumentBeforeChange: 'whenAvailable' }),
  }
  const options = {
    raw: true,
    batchSize: settings['max.batch.size'],
    maxAwaitTimeMS: settings['cursor.max.await.time.ms'] || WAIT_MS,
  }
  const target = collection === undefined ? database : database.collection(collection)
  return new BatchCursor(target.aggregate<Buffer>([{ $changeStream }, ...buildStages(deployment)], options))
}

/** Unlike `resumeAfter`, `startAfter` also continues after the watched collection was dropped. */
function startOf({ driver }: Deployment, { resume_token: token, sec, ord }: SourcePosition): Document {
  if (typeof token !== 'string')
    return { startAtOperationTime: new driver.Timestamp({ t: Number(sec), i: Math.max(0, Number(ord ?? 0)) }) }
  return {
    startAfter: HEX_TOKEN.test(token) ? { _data: token } : driver.BSON.deserialize(Buffer.from(token, 'base64')),
  }
}

function targetOf({ client, settings }: Deployment) {
  const { schema, name } = splitNamespace(settings['capture.target'])
  return settings['capture.scope'] === 'deployment'
    ? { database: client.db('admin'), collection: undefined, scope: { allChangesForCluster: true } }
    : { database: client.db(schema), collection: name || undefined, scope: {} }
}

function buildStages({ driver, settings, events }: Deployment): Document[] {
  const own = events.filter.stages()
  const user = toDriverValue(driver, parseExtendedJson(settings['cursor.pipeline'] || '[]')) as Document[]
  const stages = { internal_first: [...own, ...user], user_first: [...user, ...own], user_only: user }
  const fits = (field: string) => ({ $lte: [{ $bsonSize: field }, settings['cursor.oversize.skip.threshold']] })
  const oversize = {
    fail: [],
    skip: [{ $match: { $expr: { $and: [fits('$fullDocument'), fits('$fullDocumentBeforeChange')] } } }],
    split: [{ $changeStreamSplitLargeEvent: {} }],
  }
  return [...stages[settings['cursor.pipeline.order']], ...oversize[settings['cursor.oversize.handling.mode']]]
}
