import { z } from 'zod';

/** All branches that fail in the same phase of the same action, with the same error. */
const failingBranchSchema = z.object({
  service: z.string(),
  action: z.string(),
  phase: z
    .string()
    .meta({ description: 'The message that the handler fails on, or `validation` for its schema' }),
  error: z.string(),
  attempts: z.int().meta({ description: 'The failed attempts that the instances remember' }),
  gid: z.string().optional().meta({ description: 'The transaction of the latest attempt' }),
  ageMs: z.int().meta({ description: 'Time since the latest attempt' }),
});
export type FailingBranch = z.infer<typeof failingBranchSchema>;

export const failingBranchesSchema = z
  .object({ branches: z.array(failingBranchSchema) })
  .meta({ id: 'FailingBranches' });
