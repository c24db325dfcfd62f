import { timelineOf } from '@ottla/platform/history'
import { asExtension, errorCodes, extensionIn, type UnknownTag } from '@ottla/protocol'
import type { DescribeGroupsRequest } from '@ottla/protocol/messages'
import { lagHistoryAnswer, lagHistoryQuery } from '@ottla/protocol/records'
import { LagAccess } from '../../access/lag.ts'
import type { RequestContext } from '../../server/context.ts'

const GROUPS_MAX = 100
const POINTS_MAX = 1_000
/**
 * The most array elements and tagged fields to decode in a lag history query. It bounds the memory that decoding uses,
 * as the element limit of a whole request does.
 */
const ELEMENTS_MAX = 10_000

/** Returns the response's tagged fields with the lag history, if the request asks for it and this broker keeps one. */
export async function lagHistoryFor(request: DescribeGroupsRequest, { access }: RequestContext): Promise<UnknownTag[]> {
  const query = extensionIn(lagHistoryQuery, request, ELEMENTS_MAX)
  if (query === undefined) return []
  const { groupIds, seconds, points } = query
  if ((groupIds?.length ?? 0) > GROUPS_MAX || seconds < 0 || points < 2 || points > POINTS_MAX) {
    return asExtension(lagHistoryAnswer, { errorCode: errorCodes.INVALID_REQUEST })
  }
  const charts = await access.part(LagAccess).charts(groupIds, { seconds, points })
  if (charts === undefined) return []
  return asExtension(lagHistoryAnswer, { lines: charts.map((chart) => ({ points: timelineOf(chart) })) })
}
