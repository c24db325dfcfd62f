import { chartReads } from './charts.ts'
import { clusterChanges, clusterReads } from './cluster.ts'
import { connectorChanges, connectorReads } from './connectors.ts'
import { deadLetterChanges, deadLetterReads } from './dead-letters.ts'
import { gapChanges, gapReads } from './gaps.ts'
import { groupChanges, groupReads } from './groups.ts'
import { linkChanges, linkReads } from './links.ts'
import { messageChanges, messageReads } from './messages.ts'
import { permissionReads } from './permissions.ts'
import { reassignmentChanges, reassignmentReads } from './reassignments.ts'
import { schemaChanges, schemaReads } from './schemas.ts'
import { securityChanges, securityReads } from './security.ts'
import { sqlChanges, sqlReads } from './sql.ts'
import { tableChanges, tableReads } from './tables.ts'
import { topicChanges, topicReads } from './topics.ts'
import { transactionChanges, transactionReads } from './transactions.ts'
import { workReads } from './work-problems.ts'

/** The read calls: `GET /api/NAME`, with the input in the query. */
export const reads = {
  ...chartReads,
  ...clusterReads,
  ...topicReads,
  ...messageReads,
  ...deadLetterReads,
  ...reassignmentReads,
  ...linkReads,
  ...permissionReads,
  ...groupReads,
  ...transactionReads,
  ...securityReads,
  ...schemaReads,
  ...connectorReads,
  ...sqlReads,
  ...tableReads,
  ...gapReads,
  ...workReads,
}

/**
 * The change calls: `POST /api/NAME`, with a JSON body. Each needs the CSRF token, is rejected in read-only mode, and
 * is audited.
 */
export const changes = {
  ...clusterChanges,
  ...topicChanges,
  ...messageChanges,
  ...deadLetterChanges,
  ...reassignmentChanges,
  ...linkChanges,
  ...groupChanges,
  ...transactionChanges,
  ...securityChanges,
  ...schemaChanges,
  ...connectorChanges,
  ...sqlChanges,
  ...tableChanges,
  ...gapChanges,
}
