import { gauge } from '@ottla/platform'

export const linkSyncMetrics = {
  problems: gauge(
    'ottla_link_sync_problems',
    ['link'],
    "Errors in copying a link's topics, settings, offsets, ACLs or schemas. One broker reports them.",
  ),
}
