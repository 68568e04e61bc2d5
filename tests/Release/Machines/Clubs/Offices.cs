namespace Dike.Release;

/// <summary>What the effects of a <see cref="Raffle"/>, a <see cref="Trip"/> and a <see cref="Visa"/> call.</summary>
public interface IOffice
{
    Task<string> CallAsync(string what, EffectContext effect);
}

internal static class Offices
{
    public static Task<string> CallAsync(string what, EffectContext effect) =>
        ((IOffice)effect.Services.GetService(typeof(IOffice))!).CallAsync(what, effect);
}
