import { UsageError } from '../errors/user-errors.ts'

export function requireResources<Each>(resources: Each[]): Each[] {
  if (resources.length > 0) return resources
  throw new UsageError(
    'name a resource: --topic, --group, --cluster, --transactional-id, --delegation-token or --user-principal',
  )
}
