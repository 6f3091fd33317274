import { z } from 'zod';

export const gidSchema = z.uuid().toLowerCase();
