const paths = {
  Overview: 'M2 8h3l2-5 2 10 2-5h3',
  Topics: 'M2 4h12M2 8h12M2 12h8',
  Groups:
    'M6 7.5a2.3 2.3 0 1 0 0-4.6 2.3 2.3 0 0 0 0 4.6M1.5 13.5c.3-4.7 8.7-4.7 9 0M11 3.2c2 .8 2 3.3 0 4.1M12.5 10.2c1.2.6 1.9 1.7 2 3.3',
  Brokers: 'M2.5 2.5h11v4.5h-11zM2.5 9h11v4.5h-11zM5 4.75h.1M5 11.25h.1',
  Replication: 'M5.5 5.5h8v8h-8zM2.5 10.5v-8h8',
  Links: 'M1.5 8h8L7 5.5M9.5 8L7 10.5M9.5 2.5h4v11h-4',
  Transactions: 'M2.5 5h11L11 2.5M13.5 11h-11L5 13.5',
  Schemas: 'M6 2.5C2.5 2.5 5.5 8 2 8c3.5 0 .5 5.5 4 5.5M10 2.5c3.5 0 .5 5.5 4 5.5-3.5 0-.5 5.5-4 5.5',
  Connectors: 'M6 2v3M10 2v3M4 5h8v2a4 4 0 0 1-8 0zM8 11v3',
  SQL: 'M2.5 4l4 4-4 4M8.5 12h5',
  Tables: 'M2.5 3h11v10h-11zM2.5 6.5h11M6.5 3v10',
  Access: 'M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 0 1 5 0v2',
  Audit: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12M8 5v3l2 1.5',
  Find: 'M7 11.5a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9M10.5 10.5l3 3',
  Theme: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12V2',
}

export type IconName = keyof typeof paths

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  )
}
