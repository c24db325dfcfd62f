import { EMPTY_IMAGE, LayeredMap, type MetadataImage } from '@ottla/metadata'
import type { Uuid } from '@ottla/protocol'
import type { AclBinding } from '@ottla/security/acl'

/**
 * An index from an ACL's content to its ids. Each lookup first catches up with the given image, at a cost proportional
 * to the changes since the last lookup.
 */
export class AclIndex {
  #acls = EMPTY_IMAGE.acls
  /** A list of ids, because Apache Kafka can store the same ACL under several ids. */
  readonly #idsByKey = new Map<string, readonly Uuid[]>()

  idsOf({ acls }: Pick<MetadataImage, 'acls'>, acl: AclBinding): readonly Uuid[] {
    for (const id of LayeredMap.changedKeys(this.#acls, acls)) {
      const [before, after] = [this.#acls.get(id), acls.get(id)]
      if (before !== undefined) this.#update(before, (ids) => ids.filter((other) => other !== id))
      if (after !== undefined) this.#update(after, (ids) => [...ids, id])
    }
    this.#acls = acls
    return this.#idsByKey.get(aclKey(acl)) ?? []
  }

  #update(acl: AclBinding, change: (ids: readonly Uuid[]) => readonly Uuid[]): void {
    const key = aclKey(acl)
    const ids = change(this.#idsByKey.get(key) ?? [])
    if (ids.length === 0) this.#idsByKey.delete(key)
    else this.#idsByKey.set(key, ids)
  }
}

export function aclKey(acl: AclBinding): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = acl
  return JSON.stringify([resourceType, resourceName, patternType, principal, host, operation, permissionType])
}
