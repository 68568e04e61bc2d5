namespace Dike.Workflows;

/// <summary>What a cancel does about the effects, commands and workflows that an instance has under way.</summary>
public enum WorkflowCancelMode
{
    /// <summary>Lets running attempts end first, so that the workflow knows what it must compensate. No effect is tried again.</summary>
    /// <remarks>An attempt of an effect with <see cref="EffectAttribute.HeartbeatTimeout"/> has its token cancelled first.</remarks>
    Wait,

    /// <summary>Stops waiting for them, although they may still happen. Compensation runs.</summary>
    Abandon,

    /// <summary>Ends the instance at once. No <c>catch</c> or <c>finally</c> runs.</summary>
    Terminate,
}
