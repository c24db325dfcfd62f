/** Finds the position from which the binlog is read, and checks that the server still has it. */

import { ConnectError } from '@ottla/connect'
import { LOST_DELETES_REMEDY } from '../events/lost-deletes.ts'
import { FILE_START } from './binlog/binlog-stream.ts'
import { GtidSet } from './binlog/gtid-set.ts'
import { type BinlogOffset, parseBinlogOffset } from './binlog-offset.ts'
import type { BinlogSession } from './binlog-session.ts'
import { listLogFiles, readMysqlGtids } from './server/server-state.ts'

/** The server no longer has the binlog at the connector's offset, so changes may be missing. */
export class PositionLostError extends ConnectError {
  readonly reason: string

  constructor(reason: string) {
    super(
      `the binlog at the connector's offset is not available: ${reason}. Changes may be missing. Reset the connector's offsets or set snapshot.mode=when_needed to take a new snapshot. ${LOST_DELETES_REMEDY}`,
    )
    this.reason = reason
  }
}

/** Returns the offset to read from. MariaDB checks its GTIDs only when the binlog is requested. */
export async function checkOffset(session: BinlogSession, stored: BinlogOffset): Promise<BinlogOffset> {
  const { control, server, capture } = session
  const offset = session.tracksGtids ? stored : { ...stored, gtids: undefined }
  if (offset.gtids === undefined) {
    const files = await listLogFiles(control)
    const size = files.get(offset.file)
    if (size === undefined) {
      throw new PositionLostError(`the server has no file ${offset.file}; its oldest is ${[...files.keys()][0]}`)
    }
    if (size < offset.position) {
      throw new PositionLostError(`${offset.file} ends at ${size}, before position ${offset.position}`)
    }
  } else if (!server.isMariadb) {
    const { executed, purged } = await readMysqlGtids(control)
    if (!offset.gtids.includes(purged, capture.hasGtidSource)) {
      throw new PositionLostError(`the server has purged ${purged}, but the connector has only read ${offset.gtids}`)
    }
    if (!executed.includes(offset.gtids, capture.hasGtidSource)) {
      throw new PositionLostError(`the connector has read ${offset.gtids}, but the server has only ${executed}`)
    }
    const gtids = GtidSet.parse(offset.gtids.toString())
    gtids.addAll(purged, (source) => !capture.hasGtidSource(source))
    return { ...offset, gtids }
  }
  return offset
}

/** Returns the start of the oldest binlog file, for `snapshot.mode=never`. */
export async function findEarliestOffset({ control }: BinlogSession): Promise<BinlogOffset> {
  const [file] = (await listLogFiles(control)).keys()
  return parseBinlogOffset({ file, pos: FILE_START })
}
