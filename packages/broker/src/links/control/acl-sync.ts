import type { Client } from '@ottla/client'
import { aclKey } from '@ottla/controller'
import { compileLinearRegex } from '@ottla/coordinator'
import { type LinkImage, linkStateOf } from '@ottla/metadata'
import { pushAll } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { describeAclsApi } from '@ottla/protocol/messages'
import { type AclBinding, ANY, patternTypes, permissionTypes, resourceTypes } from '@ottla/security/acl'
import type { LinkContext } from '../link-context.ts'
import { isOriginal, listSourceTopics } from './source-topics.ts'
import { changeLink, ENTRIES_PER_CHANGE, type LinkedTopic, listTopics } from './stored-links.ts'

const ALL_ACLS = {
  resourceTypeFilter: ANY,
  resourceNameFilter: null,
  patternTypeFilter: ANY,
  principalFilter: null,
  hostFilter: null,
  operation: ANY,
  permissionType: ANY,
}

/** Lists the source's ACLs. Throws if this cluster would not enforce them. */
export async function readSourceAcls(context: LinkContext, source: Client): Promise<AclBinding[]> {
  if (context.config().authorizerClassName === '') {
    throw new KafkaError('SECURITY_DISABLED', 'this cluster has no authorizer. Set authorizer.class.name to copy ACLs')
  }
  const { errorCode, errorMessage, resources } = await source.send(describeAclsApi, ALL_ACLS)
  const error = KafkaError.fromCode(errorCode, errorMessage || undefined)
  if (error !== undefined) throw new KafkaError(error.errorName, `the source does not list its ACLs: ${error.message}`)
  return resources.flatMap(({ acls, ...resource }) => acls.map((rule) => ({ ...resource, ...rule })))
}

/**
 * Copies the ACLs of a link's unpromoted topics, of its groups and of transactional ids, and removes copies that the
 * source no longer has. ACLs on the cluster are left out, because they would make the source's admins ours.
 * `newNames` are the topics that the link is about to create.
 */
export async function syncAcls(
  context: LinkContext,
  source: Client,
  link: LinkImage,
  newNames: readonly string[] = [],
): Promise<string[]> {
  const listed = await readSourceAcls(context, source)
  const { image } = context.metadata
  const topics = listTopics(context, link.name, 'copying', 'failed')
  const isCopied = selectAcls(link, [...topics.map(({ name }) => name), ...newNames])
  const sourceKeys = new Set(listed.map(aclKey))
  const ownKeys = new Set([...image.acls.values()].map(aclKey))
  const isAllowing = (acl: AclBinding | undefined) => Number(acl?.permissionType === permissionTypes.ALLOW)
  // If there are several batches, no state in between allows more than the source does.
  const added = listed
    .filter((acl) => !ownKeys.has(aclKey(acl)) && isCopied(acl))
    .sort((one, other) => isAllowing(one) - isAllowing(other))
    .map((acl) => ({ ...acl, resourcePatternType: acl.patternType }))
  const gone = [...linkStateOf(image).acls]
    .flatMap(([id, owner]) => {
      const acl = image.acls.get(id)
      return owner === link.name && (acl === undefined || (!sourceKeys.has(aclKey(acl)) && isCopied(acl))) ? [id] : []
    })
    .sort((one, other) => isAllowing(image.acls.get(other)) - isAllowing(image.acls.get(one)))
  const isKept = gone.length === 0 ? () => false : await selectKeptAcls(source, link, topics)
  const removed = gone.filter((id) => !image.acls.has(id) || !isKept(image.acls.get(id)!))
  const problems: string[] = []
  if (removed.length < gone.length) {
    problems.push(
      `${gone.length - removed.length} ACLs that the source no longer has still apply here, because it has also lost linked topics, or hides them. Let the link's user read those topics, fail them over, or delete them`,
    )
  }
  while (added.length + removed.length > 0) {
    const addedAcls = added.splice(0, ENTRIES_PER_CHANGE)
    const removedAclIds = removed.splice(0, ENTRIES_PER_CHANGE - addedAcls.length)
    pushAll(problems, await changeLink(context, { action: 'acls', name: link.name, addedAcls, removedAclIds }))
  }
  return problems
}

/**
 * Selects the ACLs that stay although the source lacks them: those that name a topic which it has lost, or all of them if
 * it has come back empty. Call it after reading the ACLs, so that a loss in between counts.
 */
async function selectKeptAcls(source: Client, link: LinkImage, topics: readonly LinkedTopic[]) {
  const listed = await listSourceTopics(source, link)
  const lost = topics.filter((topic) => !isOriginal(topic, listed.get(topic.name)))
  const lostNames = new Set(lost.map(({ name }) => name))
  const newestMs = lost.reduce((newest, { createdMs = 0 }) => Math.max(newest, createdMs), -1)
  // An empty source can have gained new topics, so only an older one shows that it still has its state.
  const hasSurvivor = topics.some(({ name, createdMs = 0 }) => !lostNames.has(name) && createdMs <= newestMs)
  const names = new Set(topics.map(({ name }) => name))
  return ({ resourceType, resourceName, patternType }: AclBinding) => {
    if (resourceType === resourceTypes.TOPIC) {
      if (lostNames.has(resourceName)) return true
      // The source has had this topic since its ACL was copied, so the ACL was revoked.
      if (patternType === patternTypes.LITERAL && names.has(resourceName)) return false
    }
    return lost.length > 0 && !hasSurvivor
  }
}

function selectAcls(link: LinkImage, names: readonly string[]): (acl: AclBinding) => boolean {
  const topics = new Set(names)
  const groups = compileLinearRegex(link.groupPattern, 'The group pattern')
  return ({ resourceType, resourceName, patternType }) => {
    const isPrefix = patternType === patternTypes.PREFIXED
    if (names.length === 0) return false
    if (resourceType === resourceTypes.GROUP) return isPrefix || resourceName === '*' || groups.matches(resourceName)
    if (resourceType !== resourceTypes.TOPIC) return resourceType === resourceTypes.TRANSACTIONAL_ID
    return isPrefix
      ? names.some((name) => name.startsWith(resourceName))
      : resourceName === '*' || topics.has(resourceName)
  }
}
