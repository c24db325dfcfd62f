import { type MetadataRecord, metadataRecord } from '@ottla/metadata'
import { type AclBinding, patternTypes, permissionTypes, resourceTypes, ruleOperations } from '@ottla/security/acl'
import { asList, asObject, asString, deriveUuid, readJson, ShapeError, type Source } from './znode-json.ts'

const STORES = [
  { root: '/kafka-acl', patternType: patternTypes.LITERAL },
  { root: '/kafka-acl-extended/prefixed', patternType: patternTypes.PREFIXED },
]

/** Reads all ACLs. One that cannot be read is an obstacle rather than a loss, because it may deny access. */
export async function readAcls(source: Source, clusterId: string): Promise<MetadataRecord[]> {
  const records = new Map<string, MetadataRecord>()
  for (const { root, patternType } of STORES) {
    for (const type of await source.znodes.list(root)) {
      const resources = await readResources(source, `${root}/${type}`, type, patternType)
      for (const acl of resources) {
        const id = deriveUuid(clusterId, 'acl', JSON.stringify(acl))
        records.set(id, metadataRecord('accessControlEntry', 0, { id, ...acl }))
      }
    }
  }
  return [...records.values()]
}

/** Reads the ACLs below `path`. A slash in a resource name, as in a group id, makes Kafka create nested znodes. */
async function readResources(
  source: Source,
  path: string,
  type: string,
  patternType: number,
  prefix = '',
): Promise<AclBinding[]> {
  const read = async (child: string): Promise<AclBinding[]> => {
    const resourceName = prefix + child
    const own = await readJson(source, `${path}/${child}`, ({ acls }) =>
      asList(acls, 'acls').map((element) => {
        const acl = asObject(element, 'an ACL')
        return {
          resourceType: findCode(resourceTypes, type, 'the resource type'),
          resourceName,
          patternType,
          principal: asString(acl.principal, 'principal'),
          host: asString(acl.host, 'host'),
          operation: findCode(ruleOperations, acl.operation, 'operation'),
          permissionType: findCode(permissionTypes, acl.permissionType, 'permissionType'),
        }
      }),
    )
    return [...(own ?? []), ...(await readResources(source, `${path}/${child}`, type, patternType, `${resourceName}/`))]
  }
  return (await Promise.all((await source.znodes.list(path)).map(read))).flat()
}

/** Looks up a name such as `ClusterAction` in a table that spells it `CLUSTER_ACTION`. */
function findCode(table: Readonly<Record<string, number>>, value: unknown, what: string): number {
  const name = asString(value, what)
  const found = Object.entries(table).find(([known]) => known.replaceAll('_', '') === name.toUpperCase())
  if (found === undefined) throw new ShapeError(`${what} ${name} is unknown`)
  return found[1]
}
