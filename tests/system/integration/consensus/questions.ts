export interface MemberSettings {
  readonly name: string;
  readonly folder: string;
  readonly listen: { readonly host: string; readonly port: number };
  readonly members: readonly { readonly name: string; readonly address: string }[];
}

export type Question = { readonly id: number; readonly deadlineMs: number } & (
  | { readonly type: 'add'; readonly value: string }
  | { readonly type: 'read' }
  | { readonly type: 'status' }
);
