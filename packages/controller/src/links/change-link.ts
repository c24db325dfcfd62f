import {
  findLinkCoordinator,
  LINK_STATE,
  type LinkImage,
  linkStateOf,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  supportsLinks,
} from '@ottla/metadata'
import { asExtension, isOverlongString, KafkaError, type MessageInput } from '@ottla/protocol'
import {
  type AllocateProducerIdsRequest,
  type AllocateProducerIdsResponse,
  allocateProducerIdsResponse,
} from '@ottla/protocol/messages'
import { type LinkChange, type LinkChangeResult, linkChangeResult } from '@ottla/protocol/records'
import { permissionTypes } from '@ottla/security/acl'
import { registeredBroker } from '../operations/brokers.ts'
import { linkStateRecord } from '../operations/link-guards.ts'
import type { ControllerState, Outcome } from '../operations/operation.ts'
import { createAcls } from '../operations/security/acls.ts'
import { topicNameProblem } from '../operations/topic-name.ts'
import { followTopics } from './follow-topics.ts'
import { clearWarnings, stepTopics } from './topic-steps.ts'

/** Applies a broker's change to a link. Every change can be repeated, because its response may get lost. */
export function changeLink(
  state: ControllerState,
  sender: AllocateProducerIdsRequest,
  change: LinkChange,
  nowMs: number,
): Outcome<AllocateProducerIdsResponse> {
  const respond = (result: MessageInput<LinkChangeResult>) => ({
    ...allocateProducerIdsResponse.create({}),
    unknownTags: asExtension(linkChangeResult, result),
  })
  try {
    const { records, response: problems } = apply(state, sender, change, nowMs)
    const metadataOffset = records.length === 0 ? state.image.offset : state.nextOffset + records.length - 1
    return { records, response: respond({ problems, metadataOffset }) }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { records: [], response: respond({ errorCode: error.code, errorMessage: error.message }) }
  }
}

function apply(
  state: ControllerState,
  sender: AllocateProducerIdsRequest,
  change: LinkChange,
  nowMs: number,
): Outcome<string[]> {
  const { image } = state
  const { action, name } = change
  registeredBroker(image, sender.brokerId, sender.brokerEpoch)
  // Any leader may report a failure or warning. Everything else is fenced, so that a former coordinator changes nothing.
  const isReport =
    action === 'step' && !change.closesLink && change.steps.every((step) => ['failed', 'copying'].includes(step.state))
  if (!isReport && findLinkCoordinator(image) !== sender.brokerId) {
    throw new KafkaError('NOT_COORDINATOR', `broker ${sender.brokerId} is not the link coordinator`)
  }
  const link = linkStateOf(image).links.get(name)
  if (action === 'create') return { records: createLink(image, change), response: [] }
  if (action === 'delete') return { records: link === undefined ? [] : deleteLink(image, name), response: [] }
  if (link === undefined) throw new KafkaError('RESOURCE_NOT_FOUND', `there is no link ${name}`)
  switch (action) {
    case 'alter':
      return { records: [linkStateRecord(LINK_STATE.linkPrefix + name, defineLink(change, link))], response: [] }
    case 'topics':
      return followTopics(state, link, change.sourceTopics, nowMs)
    case 'step':
      return { records: stepTopics(image, link, change, sender), response: [] }
    case 'acknowledge':
      return { records: clearWarnings(image, link, change.topicNames), response: [] }
    case 'acls':
      return followAcls(state, link, change)
    default:
      throw new KafkaError('INVALID_REQUEST', 'the controller does not know this change to a link')
  }
}

function defineLink(change: LinkChange, before?: LinkImage): LinkImage {
  const link = {
    name: change.name,
    bootstrapServers: change.bootstrapServers,
    sourceClusterId: (before ?? change).sourceClusterId,
    topics: change.topicNames,
    topicPattern: change.topicPattern,
    ...(change.excludePattern && { excludePattern: change.excludePattern }),
    groupPattern: change.groupPattern,
    syncsAcls: change.syncsAcls,
    syncsSchemas: change.syncsSchemas,
    throttleBytesPerSecond: change.throttleBytesPerSecond,
    isClosed: before?.isClosed ?? false,
  }
  if (!isOverlongString(JSON.stringify(link))) return link
  throw new KafkaError('INVALID_REQUEST', 'the definition of the link exceeds 32 KiB. Select its topics with a pattern')
}

function createLink(image: MetadataImage, change: LinkChange): MetadataRecord[] {
  const link = defineLink(change)
  if (topicNameProblem(link.name) !== undefined)
    throw new KafkaError('INVALID_REQUEST', 'the name of the link is invalid')
  const existing = linkStateOf(image).links.get(link.name)
  if (existing !== undefined) {
    if (JSON.stringify(existing) === JSON.stringify(link)) return []
    const detail = existing.isClosed ? 'and is closed. Delete it' : 'with other settings. Use "ottla links alter"'
    throw new KafkaError('DUPLICATE_RESOURCE', `link ${link.name} already exists ${detail}, or choose another name`)
  }
  for (const controller of image.controllers.values()) {
    if (supportsLinks(controller)) continue
    throw new KafkaError(
      'UNSUPPORTED_VERSION',
      `the release of controller ${controller.id} has no cluster links. Upgrade it, or unregister it if it has left the cluster`,
    )
  }
  return [linkStateRecord(LINK_STATE.linkPrefix + link.name, link)]
}

function deleteLink(image: MetadataImage, name: string): MetadataRecord[] {
  const { topics, acls, deleted } = linkStateOf(image)
  const records = [linkStateRecord(LINK_STATE.linkPrefix + name, null)]
  for (const [id, { link, state }] of topics) {
    if (link !== name) continue
    const topic = image.topicsById.get(id)
    if (topic !== undefined && state !== 'promoted') {
      throw new KafkaError(
        'POLICY_VIOLATION',
        `topic ${topic.name} of link ${name} is in the state ${state}. Promote the link or fail it over first`,
      )
    }
    records.push(linkStateRecord(LINK_STATE.topicPrefix + id, null))
  }
  for (const [topic, link] of deleted)
    if (link === name) records.push(linkStateRecord(LINK_STATE.deletedPrefix + topic, null))
  for (const [id, link] of acls) if (link === name) records.push(linkStateRecord(LINK_STATE.aclPrefix + id, null))
  return records
}

/** A link remembers the ACLs that it has added, and removes no others. */
function followAcls(state: ControllerState, link: LinkImage, change: LinkChange): Outcome<string[]> {
  const { name } = change
  const { topics, acls } = linkStateOf(state.image)
  const hasTopics = [...topics.values()].some((topic) => topic.link === name && topic.state !== 'promoted')
  // Without linked topics, this is either a late sync, or it has the denials for the topics that an open link creates next.
  const addedAcls = change.addedAcls.filter(
    (acl) => hasTopics || (!link.isClosed && acl.permissionType === permissionTypes.DENY),
  )
  const created = createAcls(state, { creations: addedAcls })
  const records = [...created.records]
  for (const { kind, value } of created.records) {
    if (kind === 'accessControlEntry') records.push(linkStateRecord(LINK_STATE.aclPrefix + value.id, name))
  }
  for (const id of new Set(hasTopics ? change.removedAclIds : [])) {
    if (acls.get(id) !== name) continue
    records.push(linkStateRecord(LINK_STATE.aclPrefix + id, null))
    if (state.image.acls.has(id)) records.push(metadataRecord('removeAccessControlEntry', 0, { id }))
  }
  const problems = created.response.results.flatMap(({ errorCode, errorMessage }, index) =>
    errorCode === 0 ? [] : [`an ACL of ${addedAcls[index]!.principal} is not copied: ${errorMessage}`],
  )
  return { records, response: problems }
}
